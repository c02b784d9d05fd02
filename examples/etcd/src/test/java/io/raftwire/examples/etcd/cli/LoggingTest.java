// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoggingTest {

  @TempDir private Path directory;

  private final LoggerContext context = new LoggerContext();

  @BeforeEach
  void start() {
    context.setMDCAdapter(new LogbackMDCAdapter());
  }

  @AfterEach
  void stop() {
    context.stop();
  }

  @Test
  void supportsMultipleOutputs() {
    Path file = directory.resolve("etcd.log");
    Logging.replaceAppenders(context, false, List.of("stderr", file.toString(), "stderr"));
    assertThat(context.getLogger(Logger.ROOT_LOGGER_NAME).iteratorForAppenders())
        .toIterable()
        .hasExactlyElementsOfTypes(ConsoleAppender.class, FileAppender.class);
    assertThat(file).exists();
  }

  @Test
  void writesOneLineAndThenTheCause() {
    Path file = directory.resolve("etcd.log");
    Logging.replaceAppenders(context, false, List.of(file.toString()));
    context.getLogger("a.b.Store").info("{}% used", 90);
    context.getLogger("Disk").error("failed", new IOException("full"));
    String time = "\\d\\d:\\d\\d:\\d\\d\\.\\d{3} ";
    assertThat(file)
        .content()
        .matches(
            time
                + "INFO  Store - 90% used\\R"
                + time
                + "ERROR Disk - failed\\Rjava.io.IOException: full\\R(\tat .*\\R)+");
  }

  @Test
  void writesJson() {
    Path file = directory.resolve("etcd.log");
    Logging.replaceAppenders(context, true, List.of(file.toString()));
    context.getLogger("Store").info("{} keys", 3);
    assertThat(file).content().startsWith("{").contains("\"formattedMessage\":\"3 keys\"");
  }

  @Test
  void errorNamesUnwritableFile() {
    List<String> outputs = List.of("stderr", directory.toString());
    assertThatThrownBy(() -> Logging.replaceAppenders(context, false, outputs))
        .hasMessage(
            "--log-outputs \"%s\" (expected: stderr, stdout or a file that can be written)",
            directory);
  }
}
