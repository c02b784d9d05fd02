// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OwnCommandTest {

  @ParameterizedTest
  @ValueSource(ints = {100, 5000, 500_000})
  void theApplicationsCommandIsNoViewOfTheMessageThatCarriedIt(int size) {
    byte[] message = new byte[1 << 20];
    ByteString view = UnsafeByteOperations.unsafeWrap(message, 10, size);

    ByteString own =
        new SessionCommand(1, 1, 1, 0, 1, ByteString.EMPTY, 0, null, view).ownCommand();
    Arrays.fill(message, (byte) 1);

    assertThat(own).isEqualTo(ByteString.copyFrom(new byte[size]));
  }
}
