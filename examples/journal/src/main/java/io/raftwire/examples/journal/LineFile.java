// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.DirectorySnapshotStore.Writer;
import io.raftwire.raft.driver.SnapshotData;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The durable state: a header with the applied index and the length, and then the lines. Only the
 * stages and the queries access it. {@link #append} and {@link #restore} return the applied index.
 */
final class LineFile {

  static final int HEADER_BYTES = 16;

  final Path path;
  long applied;
  long length;
  long snapshotDue = 64 << 10;

  @SuppressWarnings("NullAway.Init")
  private FileChannel file;

  LineFile(Path path) {
    this.path = path;
  }

  /** Reads the header, and returns what the caller closes after the last use. */
  Closeable open() throws IOException {
    file = FileChannel.open(path, CREATE, READ, WRITE);
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    file.read(header, 0);
    applied = header.getLong(0);
    length = header.getLong(8);
    return file;
  }

  /** After a crash, lines that the header does not count are applied and written again. */
  void append(InputStream lines, long index, long newLength) throws IOException {
    lines.transferTo(Channels.newOutputStream(file.position(HEADER_BYTES + length)));
    file.force(false);
    applied = index;
    length = newLength;
    file.write(header(), 0);
  }

  /** A journal only grows, so a later snapshot starts with the lines that this file has. */
  void restore(SnapshotData snapshot) throws IOException {
    try (InputStream in = snapshot.open()) {
      ByteBuffer header = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES));
      in.skipNBytes(length);
      append(in, header.getLong(0), header.getLong(8));
    }
  }

  /**
   * Returns a writer of a copy with the present header, which counts no later lines. During a
   * replay, its applied index is ahead of the checkpoint.
   */
  Writer capture() {
    // Each snapshot copies all lines, so the intervals grow with the journal.
    snapshotDue = length + length / 4;
    byte[] header = header().array();
    return snapshot -> Files.write(Files.copy(path, snapshot), header, WRITE);
  }

  private ByteBuffer header() {
    return ByteBuffer.allocate(HEADER_BYTES).putLong(applied).putLong(length).flip();
  }
}
