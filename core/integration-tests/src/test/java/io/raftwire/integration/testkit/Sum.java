// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.testkit;

import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** A sum with hooks that make it fail or hang. Its snapshot is a text file. */
public class Sum implements StateMachine<Long, Long>, Queryable<Long, Long> {

  /** The command that is rejected. */
  public static final long REJECTED = -1;

  public interface Hook {
    void run() throws Exception;
  }

  /** Where a sum is kept. */
  public enum Kind {
    MEMORY,
    /** On disk, written only when the node asks for it. */
    DURABLE,
    /** On disk, written after each batch, and so ahead of the node's checkpoint. */
    EAGER
  }

  public volatile Hook beforeApply = () -> {};
  public volatile Hook beforeRestore = () -> {};
  public volatile Hook beforeWrite = () -> {};

  public volatile long value;
  public volatile long position;
  public volatile long applyCalls;

  public static Sum of(Kind kind) {
    return kind == Kind.MEMORY ? new Sum() : new Durable(kind == Kind.EAGER);
  }

  public long value() {
    return value;
  }

  @Override
  @SuppressWarnings("NonAtomicVolatileUpdate") // Only the apply thread writes.
  public Long apply(Long number, Context context) throws Exception {
    applyCalls++;
    beforeApply.run();
    if (number == REJECTED) {
      throw new CommandRejectedException("number: -1 (expected: any other)");
    }
    value = Math.addExact(value, number);
    position = context.position();
    return value;
  }

  /** Returns the sum divided by a number. */
  @Override
  public Long query(Long divisor) {
    if (divisor == REJECTED) {
      throw new CommandRejectedException("divisor: -1 (expected: any other)");
    }
    return value / divisor;
  }

  @Override
  public SnapshotWriter snapshot() {
    String captured = text();
    return target -> {
      beforeWrite.run();
      Files.writeString(target, captured);
    };
  }

  @Override
  public void restore(Path snapshot) throws Exception {
    beforeRestore.run();
    load(snapshot);
  }

  final String text() {
    return value + " " + position;
  }

  final void load(Path file) throws IOException {
    String[] parts = Files.readString(file).split(" ", 2);
    value = Long.parseLong(parts[0]);
    position = Long.parseLong(parts[1]);
  }

  public static final class Durable extends Sum implements DurableStateMachine<Long, Long> {

    private final boolean eager;

    public volatile Runnable afterOpen = () -> {};
    public volatile Path file;
    public volatile boolean synced;
    public volatile boolean closed;

    public Durable(boolean eager) {
      this.eager = eager;
    }

    @Override
    public long open(Path directory) throws IOException {
      file = directory.resolve("sum");
      if (Files.exists(file)) {
        load(file);
      }
      afterOpen.run();
      return position;
    }

    @Override
    public void flush() throws IOException {
      if (eager) {
        sync();
      }
    }

    @Override
    public void sync() throws IOException {
      Path next = Files.writeString(file.resolveSibling("next"), text());
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      synced = true;
    }

    @Override
    public void close() {
      closed = true;
    }
  }
}
