// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Reserves local ports for the members that a test starts.
 *
 * <p>A port is unbound while its member is stopped or not yet started. The range is below the
 * ephemeral one, so an outgoing connection cannot take the port then. Another test process cannot
 * take it either, because each process locks one byte of a common file for each of its ports.
 */
public final class Ports {

  private static final int FIRST = 20_000;
  private static final int END = 32_000;

  /** A process releases its older ports, so that several long runs cannot exhaust the range. */
  private static final int MAX_RESERVED = 500;

  private static final @Nullable FileChannel LOCKS = openLocks();
  private static final Map<Integer, Closeable> RESERVED = new LinkedHashMap<>();

  private Ports() {}

  /** Returns an unbound port of the loopback address that no other caller has. */
  public static synchronized int free() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (reserve(port) && isFree(port)) {
        return port;
      }
    }
  }

  /** Returns whether the port can be bound on the loopback address. */
  public static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean reserve(int port) {
    if (RESERVED.containsKey(port)) {
      return false;
    }
    try {
      Closeable reservation = () -> {};
      if (LOCKS != null) {
        FileLock lock = LOCKS.tryLock(port, 1, false);
        if (lock == null) {
          return false;
        }
        reservation = lock::release;
      }
      RESERVED.put(port, reservation);
      if (RESERVED.size() > MAX_RESERVED) {
        Iterator<Closeable> oldest = RESERVED.values().iterator();
        oldest.next().close();
        oldest.remove();
      }
      return true;
    } catch (OverlappingFileLockException heldByAnotherClassLoader) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns null if the temporary directory is read-only. Ports are then reserved only here. */
  private static @Nullable FileChannel openLocks() {
    String name = "raftwire-etcd-ports-" + System.getProperty("user.name") + ".lock";
    try {
      return FileChannel.open(Path.of(System.getProperty("java.io.tmpdir"), name), CREATE, WRITE);
    } catch (IOException e) {
      return null;
    }
  }
}
