// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.testkit.Ports;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the snapshot's transfer of core/transport/README.md. */
@Tag("long")
@Timeout(120)
class TransportGuideTest {

  private static final Pattern BLOCK =
      Pattern.compile("(?ms)^## Snapshots\n.*?^```java\n((?:import [^\n]*\n)*)(.*?)^```");

  private static final String PROGRAM =
      """
      import io.raftwire.*;
      import io.raftwire.raftpb.*;
      import java.nio.file.Path;
      import reactor.core.publisher.Mono;
      %s
      public class Transfer { public static void run(Path directory) throws Exception { %s } }
      """;

  @TempDir private Path directory;

  @Test
  void theReceiverNamesAFileWithTheSendersState() throws Exception {
    Matcher block =
        BLOCK.matcher(Files.readString(Documents.ROOT.resolve("core/transport/README.md")));
    assertThat(block.find()).isTrue();
    String code =
        block
            .group(2)
            .replace("Path.of(", "directory.resolve(")
            .replace("http://127.0.0.1:7001", Ports.freeUrl())
            .replace("http://127.0.0.1:7002", Ports.freeUrl());
    Files.writeString(directory.resolve("state.db"), "the state");

    String output = run(PROGRAM.formatted(block.group(1), code));

    Path received = directory.resolve("snapshots/000000000000002a.snap.db");
    assertThat(output.lines()).contains(received.toString());
    assertThat(received).hasContent("the state");
  }

  private String run(String source) throws Exception {
    Path file = Files.writeString(directory.resolve("Transfer.java"), source);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "" + file))
        .isZero();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, UTF_8));
    try (URLClassLoader loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      loader.loadClass("Transfer").getMethod("run", Path.class).invoke(null, directory);
    } finally {
      System.setOut(console);
    }
    return output.toString(UTF_8);
  }
}
