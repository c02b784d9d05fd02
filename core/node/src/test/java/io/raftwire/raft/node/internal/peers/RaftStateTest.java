// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.node.internal.TestReplica;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftStateTest {

  @ParameterizedTest
  @CsvSource({"10, 16", "12, 22", "9, 15"})
  void theCommittedCountAssumesThatWaitingEntriesAreLikeTheLastDispatchedOne(
      long commitIndex, long count) {
    RaftState state = new TestReplica(1L).state;
    state.dispatchedCommands(5);
    state.dispatchedCommands(3);
    state.dispatchedIndex = 10;

    state.commitIndex = commitIndex;

    assertThat(state.committedCount()).isEqualTo(count);
  }
}
