// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.journal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftwire.DirectorySnapshotStore.Writer;
import io.raftwire.raft.driver.SnapshotData;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** The durable state: a header with the applied index and the length, and then the lines. */
final class LineFile {

  static final int HEADER_BYTES = 16;

  final Path path;
  final FileChannel file;
  long applied;
  volatile long length;

  LineFile(Path path) throws IOException {
    this.path = path;
    file = FileChannel.open(path, CREATE, READ, WRITE);
    ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    file.read(header, 0);
    applied = header.getLong(0);
    length = header.getLong(8);
  }

  /** After a crash, lines that the header does not count are applied and written again. */
  void append(InputStream lines, long index) throws IOException {
    long next = length;
    next += lines.transferTo(Channels.newOutputStream(file.position(HEADER_BYTES + length)));
    file.force(false);
    file.write(ByteBuffer.allocate(HEADER_BYTES).putLong(index).putLong(next).flip(), 0);
    length = next;
    applied = index;
  }

  /** A journal only grows, so a later snapshot starts with the lines that this file has. */
  void restore(SnapshotData snapshot, long index) throws IOException {
    try (InputStream lines = snapshot.open()) {
      lines.skipNBytes(length);
      append(lines, index);
    }
  }

  /** Returns a writer of the present lines, which may run while further ones are appended. */
  Writer capture() {
    long captured = length;
    return snapshot -> {
      try (FileChannel out = FileChannel.open(snapshot, CREATE, WRITE)) {
        while (out.position() < captured) {
          file.transferTo(HEADER_BYTES + out.position(), captured - out.position(), out);
        }
      }
    };
  }
}
