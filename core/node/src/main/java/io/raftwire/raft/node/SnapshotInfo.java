// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.InternalApi;
import java.nio.file.Path;

/**
 * A snapshot on disk.
 *
 * @param index the index of the last entry that it covers
 * @param term the term of that entry
 * @param path what the state machine wrote; read-only, and deleted after a later snapshot. A host
 *     also deletes that of a {@link DurableStateMachine} when the replica starts again.
 */
public record SnapshotInfo(long index, long term, Path path) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public SnapshotInfo {}
}
