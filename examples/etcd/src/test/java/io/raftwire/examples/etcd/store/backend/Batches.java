// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A separate process that writes to a backend indefinitely and prints the number of each committed
 * batch. Each batch is derived from its number, so the test can compute every state.
 */
final class Batches {

  static final ByteString COUNT = ByteString.copyFromUtf8("count");

  private Batches() {}

  public static void main(String[] args) {
    try (Backend backend = new SqliteBackend(Path.of(args[0]))) {
      for (int batch = count(backend) + 1; ; batch++) {
        write(batch, (key, value) -> put(backend, key, value));
        try {
          backend.commit();
        } catch (BackendException e) {
          System.out.println(e.getMessage());
          boolean readable = state(backend).equals(expected(batch));
          System.out.println(readable ? "readable" : "what was written cannot be read any more");
          return;
        }
        System.out.println(batch);
      }
    }
  }

  /** Starts the writer process, with its output available for reading. */
  static Process start(Path directory, String shell) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    return new ProcessBuilder(
            "/bin/sh",
            "-c",
            shell + "exec \"$@\"",
            "sh",
            java,
            "-cp",
            System.getProperty("java.class.path"),
            Batches.class.getName(),
            directory.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  /** Returns the number of stored batches. */
  static int count(Backend backend) {
    ByteString count = backend.get(Bucket.KEY, COUNT);
    return count == null ? 0 : Integer.parseInt(count.toStringUtf8());
  }

  /** Returns the contents of a backend. */
  static List<Map.Entry<ByteString, ByteString>> state(Backend backend) {
    List<Map.Entry<ByteString, ByteString>> all = new ArrayList<>();
    backend.scan(
        Bucket.KEY, ByteString.EMPTY, null, (key, value) -> all.add(Map.entry(key, value)));
    return all;
  }

  /** Returns the expected contents after a number of batches. */
  static List<Map.Entry<ByteString, ByteString>> expected(int batches) {
    NavigableMap<ByteString, ByteString> all =
        new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    for (int batch = 1; batch <= batches; batch++) {
      write(
          batch,
          (key, value) -> {
            if (value.isEmpty()) {
              all.remove(key);
            } else {
              all.put(key, value);
            }
          });
    }
    return List.copyOf(all.entrySet());
  }

  private static void put(Backend backend, ByteString key, ByteString value) {
    if (value.isEmpty()) {
      backend.delete(Bucket.KEY, key);
    } else {
      backend.put(Bucket.KEY, key, value);
    }
  }

  /** An empty value marks a deletion. */
  private static void write(int batch, BiConsumer<ByteString, ByteString> changes) {
    SplittableRandom random = new SplittableRandom(batch);
    for (int i = 0; i < 20; i++) {
      byte[] value = new byte[random.nextInt(3) == 0 ? 0 : random.nextInt(6000)];
      random.nextBytes(value);
      changes.accept(
          ByteString.copyFromUtf8(Integer.toString(random.nextInt(2000))),
          ByteString.copyFrom(value));
    }
    changes.accept(COUNT, ByteString.copyFromUtf8(Integer.toString(batch)));
  }
}
