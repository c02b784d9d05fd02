// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.condition.OS;

/** Reads the kernel's socket table on Linux. */
public final class Sockets {

  private static final String ESTABLISHED = "01";

  private Sockets() {}

  /**
   * How many connections of this machine are established at a local port. On other systems than
   * Linux, it skips the rest of the test.
   */
  public static long established(int port) {
    assumeTrue(OS.LINUX.isCurrentOs(), "counts sockets in /proc");
    return lines().stream().filter(line -> isAt(line, port, ESTABLISHED)).count();
  }

  private static boolean isAt(String line, int port, String state) {
    List<String> fields = List.of(line.trim().split("\\s+", 5));
    return fields.get(1).endsWith(String.format(Locale.ROOT, ":%04X", port))
        && fields.get(3).equals(state);
  }

  private static List<String> lines() {
    try {
      List<String> four = Files.readAllLines(Path.of("/proc/self/net/tcp"));
      List<String> all = new java.util.ArrayList<>(four.subList(1, four.size()));
      List<String> six = Files.readAllLines(Path.of("/proc/self/net/tcp6"));
      all.addAll(six.subList(1, six.size()));
      return all;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a group of one event loop that does not use the native transport. */
  public static EventLoopGroup nioEventLoop(ThreadFactory threads) {
    return new MultiThreadIoEventLoopGroup(1, threads, NioIoHandler.newFactory());
  }
}
