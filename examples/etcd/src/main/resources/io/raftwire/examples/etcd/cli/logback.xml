<?xml version="1.0" encoding="UTF-8"?>
<!--
  Copyright 2026 The Raftwire Authors
  SPDX-License-Identifier: Apache-2.0

  Logs one line per state change. Used only by the command-line program: embedding applications
  have their own logging configuration.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener" />
  <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.raftwire" level="${raftwire.log:-INFO}" />
  <logger name="io.raftwire.http" level="${raftwire.transport.log:-WARN}" />
  <!-- The transport already logs connection resets, without a stack trace. -->
  <logger name="reactor.netty" level="ERROR" />
  <root level="WARN">
    <appender-ref ref="err" />
  </root>
</configuration>
