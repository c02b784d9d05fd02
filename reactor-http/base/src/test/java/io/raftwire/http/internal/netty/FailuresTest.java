// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class FailuresTest {

  @Test
  void aPublicTextHasNoLocalPath() {
    assertThat(Failures.publicText(new IOException("data/1/wal is closed at http://a:1/b")))
        .isEqualTo("<path> is closed at http://a:1/b");
    assertThat(Failures.publicText(new UncheckedIOException(new NoSuchFileException("/a b/c"))))
        .isEqualTo("NoSuchFileException");
  }
}
