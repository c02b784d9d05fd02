// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import com.google.protobuf.ByteString;
import io.raftwire.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state in a snapshot, whether that was taken in a file or travels in its message. Its methods
 * block on file I/O. Use them before the call of the apply stage completes, since the storage may
 * delete the file afterwards.
 */
public final class SnapshotData {

  private final ByteString inMessage;
  private final @Nullable Path file;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public SnapshotData(ByteString inMessage, @Nullable Path file) {
    this.inMessage = inMessage;
    this.file = file;
  }

  /** Opens the state, which may be larger than the heap. The caller closes the stream. */
  public InputStream open() throws IOException {
    return file == null ? inMessage.newInput() : Files.newInputStream(file);
  }

  /**
   * Reads the whole state into the heap.
   *
   * @throws UncheckedIOException if the file cannot be read
   */
  public ByteString read() {
    try (InputStream in = open()) {
      return ByteString.readFrom(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the size of the state in bytes. */
  public long size() throws IOException {
    return file == null ? inMessage.size() : Files.size(file);
  }
}
