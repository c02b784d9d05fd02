// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** A write-ahead log for Raft; see {@link io.raftwire.raft.storage.DiskStorage}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.storage {
  requires transitive io.raftwire.raft;
  requires static transitive org.jspecify;
  requires io.netty.common;

  exports io.raftwire.raft.storage;
  exports io.raftwire.raft.storage.internal.directory to
      io.raftwire.admin,
      io.raftwire.host,
      io.raftwire.node;
  exports io.raftwire.raft.storage.internal.file to
      io.raftwire.node;
  exports io.raftwire.raft.storage.internal.identity to
      io.raftwire.admin,
      io.raftwire.host,
      io.raftwire.node;
  exports io.raftwire.raft.storage.internal.snapshot to
      io.raftwire.admin,
      io.raftwire.host,
      io.raftwire.node;
  exports io.raftwire.raft.storage.internal.wal to
      io.raftwire.admin,
      io.raftwire.host,
      io.raftwire.node;
}
