// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** Many Raft groups in one process; see {@link io.raftwire.raft.host}. */
@NullMarked
module io.raftwire.host {
  requires transitive io.raftwire.admin;
  requires static transitive org.jspecify;
  requires io.netty.common;
  requires io.raftwire.storage;

  exports io.raftwire.raft.host;
}
