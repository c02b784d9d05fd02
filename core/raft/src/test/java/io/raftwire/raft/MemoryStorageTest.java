// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryStorageTest {

  private final MemoryStorage storage = new MemoryStorage();

  @Test
  void newEntriesReplaceOldOnes() {
    storage.append(TestMember.entries(1, 1, 1, 1));
    List<Entry> before = storage.entries(1, 4, Long.MAX_VALUE);
    storage.append(TestMember.entries(2, 2));

    assertThat(storage.lastIndex()).isEqualTo(2);
    assertThat(storage.term(2)).isEqualTo(2);
    assertThat(before).extracting(Entry::getTerm).containsExactly(1L, 1L, 1L);
    assertThatThrownBy(() -> storage.append(TestMember.entries(4, 2)))
        .hasMessage("entries from index 4 (expected: at most 3)");
  }

  @Test
  void atLeastOneEntryIsReadWhateverItsSize() {
    storage.append(TestMember.entries(1, 1, 1, 1));
    int size = storage.entries(1, 2, 0).get(0).getSerializedSize();

    assertThat(storage.entries(1, 4, 0)).hasSize(1);
    assertThat(storage.entries(1, 4, 2L * size)).hasSize(2);
    assertThat(storage.entries(2, 4, Long.MAX_VALUE)).hasSize(2);
  }

  @Test
  void aSnapshotOutlivesTheEntriesBeforeIt() {
    storage.append(TestMember.entries(1, 1, 1, 2, 2));
    storage.recordSnapshot(3, ConfState.getDefaultInstance(), ByteString.EMPTY);
    storage.compact(3);

    assertThat(storage.firstIndex()).isEqualTo(4);
    assertThat(storage.term(3)).isEqualTo(2);
    assertThatThrownBy(() -> storage.entries(3, 5, 0)).isInstanceOf(CompactedException.class);
    assertThatThrownBy(() -> storage.compact(3)).isInstanceOf(CompactedException.class);
    assertThatThrownBy(() -> storage.applySnapshot(storage.snapshot().orElseThrow()))
        .isInstanceOf(SnapshotOutOfDateException.class);
    // A late write skips the entries that the snapshot covers.
    storage.append(TestMember.entries(2, 1, 2, 2, 2));
    assertThat(storage.firstIndex()).isEqualTo(4);
    assertThat(storage.lastIndex()).isEqualTo(5);
  }
}
