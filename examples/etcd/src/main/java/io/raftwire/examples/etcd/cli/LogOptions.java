// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/** The flags for log level, format and outputs. */
final class LogOptions {

  private static final String APPENDER = "err"; // in logback.xml
  private static final Set<String> FORMATS = Set.of("", "console", "json");

  /** The log levels of etcd. Levels above error map to error. */
  private static final Map<String, Level> LEVELS =
      Map.of(
          "debug", Level.DEBUG,
          "", Level.INFO,
          "info", Level.INFO,
          "warn", Level.WARN,
          "error", Level.ERROR,
          "dpanic", Level.ERROR,
          "panic", Level.ERROR,
          "fatal", Level.ERROR);

  @Option(names = "--log-level", paramLabel = "debug|info|warn|error", description = "Log level.")
  private String level = "info";

  @Option(names = "--log-format", paramLabel = "console|json", description = "Log format.")
  private String format = "console";

  @Option(
      names = "--log-outputs",
      paramLabel = "stderr|stdout|FILE,...",
      description = "Log destinations.")
  private String outputs = "stderr";

  /** Applies the flags. The appenders of a custom Logback configuration are left unchanged. */
  void apply() {
    Level minLevel = LEVELS.get(level.toLowerCase(Locale.ROOT));
    if (minLevel == null) {
      throw new StartupException(
          "--log-level " + level + " (expected: debug, info, warn, error, panic or fatal)");
    }
    if (!FORMATS.contains(format)) {
      throw new StartupException("--log-format " + format + " (expected: console or json)");
    }
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.getLogger("io.raftwire").setLevel(minLevel);
    Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    if (!(root.getAppender(APPENDER) instanceof ConsoleAppender<ILoggingEvent> before)) {
      return;
    }
    List<OutputStreamAppender<ILoggingEvent>> next =
        appenders(context, encoder(context, before.getEncoder()));
    root.detachAppender(before);
    next.forEach(root::addAppender);
  }

  /** Returns a started appender for each output. */
  List<OutputStreamAppender<ILoggingEvent>> appenders(
      LoggerContext context, Encoder<ILoggingEvent> encoder) {
    return Stream.of((outputs.isEmpty() ? "stderr" : outputs).split(",", -1))
        .distinct()
        .map(output -> started(output, context, encoder))
        .toList();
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

  private Encoder<ILoggingEvent> encoder(LoggerContext context, Encoder<ILoggingEvent> lines) {
    if (!format.equals("json")) {
      return lines;
    }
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
}
