<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n%ex{3}</pattern>
    </encoder>
  </appender>
  <logger name="io.raftwire" level="${raftwire.test.log:-WARN}"/>
  <root level="WARN">
    <appender-ref ref="console"/>
  </root>
</configuration>
