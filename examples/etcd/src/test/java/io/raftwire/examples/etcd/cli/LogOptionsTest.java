// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LogOptionsTest {

  @TempDir private Path directory;

  @Test
  void supportsMultipleOutputs() {
    Path file = directory.resolve("etcd.log");
    List<OutputStreamAppender<ILoggingEvent>> outputs = outputs("stderr," + file + ",stderr");
    try {
      assertThat(outputs).hasSize(2);
      assertThat(outputs.get(0)).isInstanceOf(ConsoleAppender.class);
      assertThat(outputs.get(1)).isInstanceOf(FileAppender.class);
      assertThat(file).exists();
    } finally {
      outputs.get(1).stop();
    }
  }

  @Test
  void errorNamesUnwritableFile() {
    assertThatThrownBy(() -> outputs("stderr," + directory))
        .hasMessage(
            "--log-outputs \"%s\" (expected: stderr, stdout or a file that can be written)",
            directory);
  }

  private static List<OutputStreamAppender<ILoggingEvent>> outputs(String flag) {
    LogOptions options = CommandLine.populateCommand(new LogOptions(), "--log-outputs", flag);
    return options.appenders(new LoggerContext(), new JsonEncoder());
  }
}
