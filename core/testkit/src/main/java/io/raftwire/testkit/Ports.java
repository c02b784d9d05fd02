// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testkit;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves ports for tests that must know a port before they bind it, or that bind it again.
 *
 * <p>A port is unbound while its member is stopped or not yet started. The range is below the
 * ephemeral one, so an outgoing connection cannot take the port then. Another test process cannot
 * take it either, because each process locks one byte of a common file for each of its ports.
 *
 * <p>The etcd example ships an allocator of its own, which uses the ports from 20,000 on.
 */
public final class Ports {

  private static final int FIRST = 12_000;
  private static final int END = 20_000;

  /** A process releases its older ports, so that several long runs cannot exhaust the range. */
  private static final int MAX_RESERVED = 500;

  private static final FileChannel LOCKS = openLocks();
  private static final SequencedMap<Integer, FileLock> RESERVED = new LinkedHashMap<>();

  private Ports() {}

  /** Returns an unbound port of 127.0.0.1 that no other caller has. */
  public static synchronized int free() {
    try {
      while (true) {
        int port = ThreadLocalRandom.current().nextInt(FIRST, END);
        if (reserve(port) && isUnbound(port)) {
          return port;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns an HTTP URL with such a port. */
  public static String freeUrl() {
    return "http://127.0.0.1:" + free();
  }

  private static boolean reserve(int port) throws IOException {
    FileLock lock = RESERVED.containsKey(port) ? null : LOCKS.tryLock(port, 1, false);
    if (lock == null) {
      return false;
    }
    RESERVED.put(port, lock);
    if (RESERVED.size() > MAX_RESERVED) {
      RESERVED.pollFirstEntry().getValue().release();
    }
    return true;
  }

  private static boolean isUnbound(int port) throws IOException {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (BindException e) {
      return false;
    }
  }

  private static FileChannel openLocks() {
    String name = "raftwire-ports-" + System.getProperty("user.name") + ".lock";
    try {
      return FileChannel.open(Path.of(System.getProperty("java.io.tmpdir"), name), CREATE, WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
