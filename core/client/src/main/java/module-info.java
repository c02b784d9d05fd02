// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** The handle of a Raft group, and a client; see {@link io.raftwire.raft.client}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.client {
  requires transitive io.raftwire.raft;
  requires transitive io.raftwire.transport;
  requires static transitive org.jspecify;

  exports io.raftwire.group;
  exports io.raftwire.multiplex;
  exports io.raftwire.raft.client;
  exports io.raftwire.raft.client.internal to
      io.raftwire.node;
}
