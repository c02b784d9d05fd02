// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.SplittableRandom;
import java.util.zip.CRC32;
import reactor.core.publisher.Flux;

/** Bodies of random bytes, and their CRC-32. */
public final class Digests {

  private static final int PIECE = 64 * 1024;

  private Digests() {}

  /** The digest of a file, as hexadecimal digits. */
  public static String of(Path file) throws IOException {
    CRC32 digest = new CRC32();
    byte[] buffer = new byte[PIECE];
    try (InputStream in = Files.newInputStream(file)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
      }
    }
    return HexFormat.of().toHexDigits((int) digest.getValue());
  }

  /** Emits the given number of random bytes and reports their digest. */
  public static Flux<ByteBuf> body(long bytes, CRC32 digest) {
    return pieces(bytes, digest)
        .map(piece -> PooledByteBufAllocator.DEFAULT.directBuffer(piece.length).writeBytes(piece));
  }

  /** Writes the given number of random bytes to a file. */
  static void write(Path file, long bytes, CRC32 digest) {
    try (OutputStream out = Files.newOutputStream(file)) {
      for (byte[] piece : pieces(bytes, digest).toIterable(1)) {
        out.write(piece);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Flux<byte[]> pieces(long bytes, CRC32 digest) {
    Flux<byte[]> pieces =
        Flux.generate(
            () -> 0L,
            (at, sink) -> {
              if (at >= bytes) {
                sink.complete();
                return at;
              }
              byte[] piece = new byte[(int) Math.min(PIECE, bytes - at)];
              new SplittableRandom(at).nextBytes(piece);
              digest.update(piece);
              sink.next(piece);
              return at + piece.length;
            });
    // Fused, it would be asked for more when it is discarded, after its state is gone.
    return pieces.hide();
  }
}
