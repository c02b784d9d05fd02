// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.examples.etcd.protocol.EtcdError;
import org.junit.jupiter.api.Test;

class ReadMemoryTest {

  @Test
  void rejectsReadsOverTheLimitUntilOthersAreClosed() {
    ReadMemory memory = new ReadMemory(100);
    try (ReadMemory.Read one = memory.begin();
        ReadMemory.Read other = memory.begin()) {
      one.accept(60);
      assertThatThrownBy(() -> other.accept(60))
          .hasMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
    }
    try (ReadMemory.Read later = memory.begin()) {
      later.accept(100);
    }
  }

  @Test
  void aCancelledReadFailsAndReleasesItsMemory() {
    ReadMemory memory = new ReadMemory(100);
    ReadMemory.Read cancelled = memory.begin();
    cancelled.accept(60);
    cancelled.close();
    assertThatThrownBy(() -> cancelled.accept(60)).hasMessage(EtcdError.CANCELED.text());
    try (ReadMemory.Read later = memory.begin()) {
      later.accept(100);
    }
  }
}
