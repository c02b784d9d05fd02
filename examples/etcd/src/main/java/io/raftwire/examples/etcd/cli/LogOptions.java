// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import ch.qos.logback.classic.Level;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine.Option;

/** The flags for log level, format and outputs. */
final class LogOptions {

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

  /** Applies the flags. */
  void apply() {
    Level minLevel = LEVELS.get(level.toLowerCase(Locale.ROOT));
    if (minLevel == null) {
      throw new StartupException(
          "--log-level " + level + " (expected: debug, info, warn, error, panic or fatal)");
    }
    if (!FORMATS.contains(format)) {
      throw new StartupException("--log-format " + format + " (expected: console or json)");
    }
    List<String> each = List.of((outputs.isEmpty() ? "stderr" : outputs).split(",", -1));
    Logging.configure(minLevel, format.equals("json"), each);
  }
}
