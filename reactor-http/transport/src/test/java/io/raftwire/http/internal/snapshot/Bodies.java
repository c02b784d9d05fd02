// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import reactor.core.publisher.Flux;

/** Snapshot bodies that are generated on demand and compared by digest. */
final class Bodies {

  static final int CHUNK_BYTES = 64 * 1024;

  private static final byte[] NOISE = new byte[CHUNK_BYTES + 4096];

  static {
    new Random(42).nextBytes(NOISE);
  }

  private Bodies() {}

  /** Generates a body of the given size in distinct chunks of 64 KiB. */
  static Flux<ByteBuf> flux(long bytes) {
    return Flux.generate(
        () -> 0L,
        (at, sink) -> {
          if (at >= bytes) {
            sink.complete();
            return at;
          }
          int length = (int) Math.min(CHUNK_BYTES, bytes - at);
          sink.next(
              PooledByteBufAllocator.DEFAULT
                  .directBuffer(length)
                  .writeBytes(NOISE, shift(at), length));
          return at + length;
        });
  }

  /** The digest of {@link #flux}. */
  static String digest(long bytes) {
    CRC32 digest = new CRC32();
    for (long at = 0; at < bytes; at += CHUNK_BYTES) {
      digest.update(NOISE, shift(at), (int) Math.min(CHUNK_BYTES, bytes - at));
    }
    return HexFormat.of().toHexDigits((int) digest.getValue());
  }

  /** Writes the bytes of {@link #flux} to a file. */
  static Path write(Path file, long bytes) throws IOException {
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long at = 0; at < bytes; at += CHUNK_BYTES) {
        out.write(NOISE, shift(at), (int) Math.min(CHUNK_BYTES, bytes - at));
      }
    }
    return file;
  }

  /** The digest of a file. */
  static String digest(Path file) throws IOException {
    CRC32 digest = new CRC32();
    byte[] buffer = new byte[CHUNK_BYTES];
    try (InputStream in = Files.newInputStream(file)) {
      int read;
      while ((read = in.read(buffer)) >= 0) {
        digest.update(buffer, 0, read);
      }
    }
    return HexFormat.of().toHexDigits((int) digest.getValue());
  }

  /** Counts the files in a directory. */
  static long files(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static int shift(long at) {
    return (int) (at / CHUNK_BYTES % 4096);
  }
}
