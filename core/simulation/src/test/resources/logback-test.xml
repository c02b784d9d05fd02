<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The module logs failures only, and its tests make them on purpose. -->
  <logger name="io.raftwire" level="off" />
  <root level="warn">
    <appender-ref ref="out" />
  </root>
</configuration>
