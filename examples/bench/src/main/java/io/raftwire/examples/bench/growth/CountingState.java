// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Counts the commands. Its snapshots are padded to a given size, which takes no heap. */
final class CountingState implements StateMachine<ByteString, Long> {

  static final ByteString COMMAND = ByteString.copyFrom(new byte[64]);

  private static final int BLOCK_BYTES = 4096;

  /** The size of a snapshot. With more than one file, it is a directory. */
  record Padding(int files, int blocksPerFile) {

    static final Padding NONE = new Padding(1, 0);

    static Padding ofMebibytes(int size) {
      return new Padding(1, size * ((1 << 20) / BLOCK_BYTES));
    }

    static Padding ofFiles(int count) {
      return new Padding(count, 1);
    }

    long bytes() {
      return (long) files * blocksPerFile * BLOCK_BYTES;
    }
  }

  private final Padding padding;
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong restoredBytes = new AtomicLong();

  CountingState(Padding padding) {
    this.padding = padding;
  }

  /** From any thread. */
  long count() {
    return count.get();
  }

  /** Returns whether all padding of a snapshot was read. From any thread. */
  boolean isRestored() {
    return restoredBytes.get() == padding.bytes();
  }

  long increment() {
    return count.incrementAndGet();
  }

  @Override
  public Long apply(ByteString command, Context context) {
    return increment();
  }

  @Override
  public SnapshotWriter snapshot() {
    long captured = count();
    return target -> write(target, captured);
  }

  void write(Path target, long captured) throws IOException {
    // A member is not sent a file whose content it has, so the files differ.
    SplittableRandom random = new SplittableRandom(captured);
    byte[] block = new byte[BLOCK_BYTES];
    for (int i = 0; i < padding.files(); i++) {
      Path file = padding.files() == 1 ? target : Files.createDirectories(target).resolve("f" + i);
      try (DataOutputStream out = new DataOutputStream(Files.newOutputStream(file))) {
        out.writeLong(captured);
        random.nextBytes(block);
        for (int written = 0; written < padding.blocksPerFile(); written++) {
          out.write(block);
        }
      }
    }
  }

  @Override
  public void restore(Path snapshot) throws IOException {
    try (Stream<Path> files = Files.walk(snapshot)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        restore(Files.newInputStream(file));
      }
    }
  }

  /** Reads and closes one file of a snapshot. */
  void restore(InputStream file) throws IOException {
    try (DataInputStream in = new DataInputStream(file)) {
      count.set(in.readLong());
      restoredBytes.addAndGet(in.transferTo(OutputStream.nullOutputStream()));
    }
  }
}
