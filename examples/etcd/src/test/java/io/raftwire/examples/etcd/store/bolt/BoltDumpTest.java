// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.store.backend.MemoryBackend;
import io.raftwire.examples.etcd.store.backend.SqliteBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BoltDumpTest {

  @TempDir Path directory;

  @Test
  void roundTripsEveryBucket() throws IOException {
    Path file = directory.resolve("first");
    Path again = directory.resolve("second");
    try (Backend from = new MemoryBackend();
        Backend to = new SqliteBackend(directory.resolve("store"))) {
      for (Bucket bucket : Bucket.values()) {
        for (int i = 0; i < 1000; i++) {
          ByteString key = ByteString.copyFromUtf8(bucket.label() + i);
          from.put(bucket, key, key.concat(key));
        }
      }
      // more than is read between two commits
      for (int i = 0; i < 20; i++) {
        from.put(
            Bucket.KEY, ByteString.copyFromUtf8("x" + i), ByteString.copyFrom(new byte[1 << 20]));
      }
      from.commit();
      write(from, file);
      BoltDump.read(file, to);
      write(to, again);
      assertThat(Files.mismatch(file, again)).isEqualTo(-1);
      assertThatIllegalArgumentException()
          .isThrownBy(() -> BoltDump.read(file, to))
          .withMessageContaining("KEY");
    }
  }

  /** This happens when a client disconnects while it downloads a snapshot. */
  @Test
  void deletesTheFileWhenInterrupted() {
    Path file = directory.resolve("half");
    try (Backend backend = new MemoryBackend()) {
      Thread.currentThread().interrupt();
      assertThatIOException().isThrownBy(() -> write(backend, file));
      assertThat(Thread.interrupted()).isTrue();
    }
    assertThat(file).doesNotExist();
  }

  private static void write(Backend backend, Path file) throws IOException {
    try (Backend.View view = backend.view()) {
      BoltDump.write(view, file);
    }
  }
}
