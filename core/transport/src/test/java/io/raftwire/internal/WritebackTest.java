// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WritebackTest {

  @TempDir Path directory;

  @Test
  void aFailedFsyncOnTheOtherThreadFailsTheWriterAlthoughLaterOnesSucceed() throws IOException {
    Path path = directory.resolve("file");
    FileChannel failing = FileChannel.open(path, CREATE, WRITE);
    failing.close();
    Writeback writeback = new Writeback(path);
    writeback.written(failing, 1 << 30);

    try (FileChannel healthy = FileChannel.open(path, WRITE)) {
      assertThatThrownBy(() -> writeback.written(healthy, 1 << 30))
          .isInstanceOf(ClosedChannelException.class);
      assertThatThrownBy(() -> writeback.force(healthy)).isInstanceOf(ClosedChannelException.class);

      healthy.write(ByteBuffer.allocate(100));
      writeback.abandon(healthy);
      assertThat(path).isEmptyFile();
    }
  }
}
