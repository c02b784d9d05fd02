// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** The administration of nodes and hosts; see {@link io.raftwire.raft.admin}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.admin {
  requires transitive io.raftwire.node;
  requires static transitive org.jspecify;
  requires io.raftwire.storage;

  exports io.raftwire.raft.admin;
  exports io.raftwire.raft.admin.internal to
      io.raftwire.host;
}
