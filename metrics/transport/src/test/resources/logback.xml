<!-- Not logback-test.xml, since the tests of other modules have this file on their class path. -->
<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <root level="warn">
    <appender-ref ref="out" />
  </root>
</configuration>
