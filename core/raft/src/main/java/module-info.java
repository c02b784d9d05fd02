// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/**
 * etcd's Raft algorithm in {@link io.raftwire.raft}, and its reactive driver in {@link
 * io.raftwire.raft.driver}.
 */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.raft {
  requires transitive io.raftwire.transport;
  requires static transitive org.jspecify;

  exports io.raftwire.raft;
  exports io.raftwire.raft.driver;
  exports io.raftwire.raft.internal.concurrent to
      io.raftwire.node;
  exports io.raftwire.raft.internal.driver to
      io.raftwire.admin,
      io.raftwire.storage;
  exports io.raftwire.raft.internal.event to
      io.raftwire.node;
  exports io.raftwire.raft.internal.rules to
      io.raftwire.node;
}
