// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/**
 * Configures Logback for the command-line program. This is code because reading a logback.xml with
 * a pattern takes a tenth of a member's start. {@code -Dlogback.configurationFile} replaces it.
 */
final class Logging {

  private static final String APPENDER = "raftwire-etcd";

  private Logging() {}

  /** Replaces Logback's defaults: one line per state change, on stderr. */
  static void install() {
    if (System.getProperty("logback.configurationFile") != null) {
      return;
    }
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
    context.getLogger("io.raftwire").setLevel(level("raftwire.log", Level.INFO));
    context.getLogger("io.raftwire.http").setLevel(level("raftwire.transport.log", Level.WARN));
    // The transport already logs connection resets, without a stack trace.
    context.getLogger("reactor.netty").setLevel(Level.ERROR);
    replaceAppenders(context, false, List.of("stderr"));
  }

  private static Level level(String property, Level otherwise) {
    return Level.toLevel(System.getProperty(property), otherwise);
  }

  /** Sets level, format and outputs. The appenders of a custom configuration are left unchanged. */
  static void configure(Level level, boolean json, List<String> outputs) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.getLogger("io.raftwire").setLevel(level);
    // Unlike the transport's other lines, the TLS provider and reloads concern an operator.
    context.getLogger("io.raftwire.http.tls").setLevel(level);
    if (context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(APPENDER) != null) {
      replaceAppenders(context, json, outputs);
    }
  }

  /** Gives the root logger one appender for each distinct output, and no others. */
  static void replaceAppenders(LoggerContext context, boolean json, List<String> outputs) {
    Encoder<ILoggingEvent> encoder = json ? json(context) : lines();
    List<OutputStreamAppender<ILoggingEvent>> appenders =
        outputs.stream().distinct().map(output -> started(output, context, encoder)).toList();
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.iteratorForAppenders().forEachRemaining(root::detachAppender);
    appenders.forEach(root::addAppender);
  }

  private static OutputStreamAppender<ILoggingEvent> started(
      String output, LoggerContext context, Encoder<ILoggingEvent> encoder) {
    OutputStreamAppender<ILoggingEvent> appender = appender(output);
    appender.setContext(context);
    appender.setName(APPENDER);
    appender.setEncoder(encoder);
    appender.start();
    if (!appender.isStarted()) {
      throw new StartupException(
          "--log-outputs \"%s\" (expected: stderr, stdout or a file that can be written)"
              .formatted(output));
    }
    return appender;
  }

  private static OutputStreamAppender<ILoggingEvent> appender(String output) {
    return switch (output) {
      case "stdout" -> console("System.out");
      // Under systemd, stderr is connected to the journal.
      case "stderr", "default", "systemd/journal" -> console("System.err");
      default -> {
        FileAppender<ILoggingEvent> file = new FileAppender<>();
        file.setFile(output);
        yield file;
      }
    };
  }

  private static ConsoleAppender<ILoggingEvent> console(String target) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setTarget(target);
    return console;
  }

  private static Encoder<ILoggingEvent> json(LoggerContext context) {
    JsonEncoder json = new JsonEncoder();
    json.setContext(context);
    json.setWithContext(false);
    json.setWithSequenceNumber(false);
    json.setWithNanoseconds(false);
    json.setWithMDC(false);
    json.setWithArguments(false);
    json.setWithMessage(false);
    json.setWithFormattedMessage(true);
    json.start();
    return json;
  }

  private static Encoder<ILoggingEvent> lines() {
    LayoutWrappingEncoder<ILoggingEvent> lines = new LayoutWrappingEncoder<>();
    lines.setLayout(new Line());
    return lines;
  }

  /** The pattern {@code %d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n}. */
  private static final class Line extends LayoutBase<ILoggingEvent> {

    private final DateTimeFormatter time =
        DateTimeFormatter.ofPattern("HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

    @Override
    public String doLayout(ILoggingEvent event) {
      String logger = event.getLoggerName();
      IThrowableProxy cause = event.getThrowableProxy();
      return "%s %-5s %s - %s%n%s"
          .formatted(
              time.format(event.getInstant()),
              event.getLevel(),
              logger.substring(logger.lastIndexOf('.') + 1),
              event.getFormattedMessage(),
              cause == null ? "" : ThrowableProxyUtil.asString(cause));
    }
  }
}
