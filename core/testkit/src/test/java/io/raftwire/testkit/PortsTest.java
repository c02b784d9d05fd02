// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PortsTest {

  /** With random choices alone, two processes would have about 20 of these ports in common. */
  private static final int COUNT = 400;

  /** Prints the ports that another process gets. */
  public static void main(String[] arguments) {
    take().forEach(System.out::println);
  }

  @Test
  void anotherProcessGetsOtherPorts() throws IOException {
    List<String> own = take();
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                PortsTest.class.getName())
            .start();

    assertThat(own).doesNotHaveDuplicates();
    assertThat(other.inputReader().lines()).hasSize(COUNT).doesNotContainAnyElementsOf(own);
  }

  private static List<String> take() {
    return Stream.generate(Ports::freeUrl).limit(COUNT).toList();
  }
}
