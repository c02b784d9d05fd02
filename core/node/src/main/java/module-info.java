// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** A Raft node; see {@link io.raftwire.raft.node}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.node {
  requires transitive io.raftwire.client;
  requires transitive io.raftwire.raft;
  requires transitive io.raftwire.transport;
  requires static transitive org.jspecify;
  requires io.netty.common;
  requires io.raftwire.storage;
  requires jdk.unsupported;
  requires org.slf4j;

  exports io.raftwire.raft.catalog;
  exports io.raftwire.raft.node;
  exports io.raftwire.raft.node.spi;
  exports io.raftwire.raft.node.internal.apply to
      io.raftwire.admin;
  exports io.raftwire.raft.node.internal.concurrent to
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.control to
      io.raftwire.admin,
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.foreign to
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.lifecycle to
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.loop to
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.membership to
      io.raftwire.admin,
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.peers to
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.proto to
      io.raftwire.admin,
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.runtime to
      io.raftwire.admin,
      io.raftwire.host,
      io.raftwire.metrics.node;
  exports io.raftwire.raft.node.internal.serve to
      io.raftwire.admin,
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.session to
      io.raftwire.admin;
  exports io.raftwire.raft.node.internal.startup to
      io.raftwire.admin,
      io.raftwire.host;
  exports io.raftwire.raft.node.internal.time to
      io.raftwire.admin;
}
