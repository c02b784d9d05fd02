// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.storage.internal.file;

import static io.raftwire.raft.storage.internal.file.Envelope.CHECKPOINT;
import static io.raftwire.raft.storage.internal.file.Envelope.SKIPS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EnvelopeTest {

  private static final int MAX_BODY_BYTES = 16 << 20;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {0, MAX_BODY_BYTES})
  void aBodyThatCanBeWrittenCanBeRead(int bytes) throws IOException {
    assertThat(SKIPS.read(write(frame(bytes))).remaining()).isEqualTo(bytes);
  }

  @Test
  void aBodyThatCouldNotBeReadIsNotWritten() {
    assertThatThrownBy(() -> SKIPS.allocate(MAX_BODY_BYTES + 1)).isInstanceOf(IOException.class);
  }

  @Test
  void aFlippedBitInAnyByteIsDamage() throws IOException {
    for (int offset = 0; offset < frame(4).limit(); offset++) {
      ByteBuffer frame = frame(4);
      Path file = write(frame.put(offset, (byte) (frame.get(offset) ^ 1)));

      assertThatThrownBy(() -> SKIPS.read(file)).isInstanceOf(CorruptedDataException.class);
    }
  }

  @Test
  void anIntactFileOfAnotherKindIsRefused() throws IOException {
    ByteBuffer frame = frame(4);
    Path file = write(frame);

    assertThat(SKIPS.matches(frame)).isTrue();
    assertThat(CHECKPOINT.matches(frame)).isFalse();
    assertThatThrownBy(() -> CHECKPOINT.read(file)).isInstanceOf(CorruptedDataException.class);
  }

  private static ByteBuffer frame(int bodyBytes) throws IOException {
    return Envelope.seal(SKIPS.allocate(bodyBytes).put(new byte[bodyBytes]));
  }

  private Path write(ByteBuffer frame) throws IOException {
    byte[] bytes = new byte[frame.limit()];
    frame.get(0, bytes);
    return Files.write(directory.resolve("file"), bytes);
  }
}
