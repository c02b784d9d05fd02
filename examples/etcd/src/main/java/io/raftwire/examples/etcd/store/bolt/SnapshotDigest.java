// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The SHA-256 digest that follows the database pages in a file from {@code etcdctl snapshot save}.
 * Snapshots sent between members have none.
 */
public final class SnapshotDigest {

  private static final int SIZE = 32;

  /** Page sizes are multiples of this; etcd detects a digest from the file size's remainder. */
  private static final int SECTOR = 512;

  private SnapshotDigest() {}

  /**
   * Verifies a file's digest.
   *
   * @return whether the file has a digest
   * @throws BoltException if the digest does not match
   */
  public static boolean check(Path file) throws IOException {
    long size = Files.size(file);
    if (size % SECTOR != SIZE) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file)) {
      byte[] expected = of(in, size - SIZE);
      if (!MessageDigest.isEqual(expected, in.readNBytes(SIZE))) {
        throw new BoltException(
            "%s: SHA-256 mismatch with the digest at offset %d".formatted(file, size - SIZE));
      }
      return true;
    }
  }

  /** Appends the digest that {@code etcdutl snapshot restore} requires. */
  public static void append(Path file) throws IOException {
    byte[] digest;
    try (InputStream in = Files.newInputStream(file)) {
      digest = of(in, Files.size(file));
    }
    Files.write(file, digest, StandardOpenOption.APPEND);
  }

  /** Returns a new instance of the hash function. */
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  private static byte[] of(InputStream in, long size) throws IOException {
    MessageDigest digest = sha256();
    byte[] buffer = new byte[1 << 16];
    for (long left = size; left > 0; ) {
      int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
      if (read < 0) {
        throw new IOException("the file became shorter while it was read");
      }
      digest.update(buffer, 0, read);
      left -= read;
    }
    return digest.digest();
  }
}
