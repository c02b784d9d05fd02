// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a storage must make durable in one call of a driver's save stage, in this order. Immutable.
 *
 * @param snapshot the leader's snapshot, which replaces all entries; null if there is none
 * @param entries these replace the stored ones from the first new index onwards; may be empty
 * @param hardState the term, the vote and the commit index; null if they have not changed
 */
public record LogWrite(
    @Nullable Snapshot snapshot, List<Entry> entries, @Nullable HardState hardState) {

  /** Returns what a {@link Ready} has to save. */
  public static LogWrite of(Ready ready) {
    return new LogWrite(ready.snapshot(), ready.entries(), ready.hardState());
  }
}
