// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.DirectorySnapshotStore;
import io.raftwire.raft.LogStorage;

/** A log whose snapshots may be files. A {@link RaftDriver} finds those through this interface. */
public interface FileBackedStorage extends LogStorage {

  /**
   * Returns the store that has the file of each snapshot with a checksum. Make it the transport's
   * snapshot store too, so that it gets the leader's files.
   */
  DirectorySnapshotStore snapshotStore();
}
