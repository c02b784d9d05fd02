// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/**
 * A Raft node, and a host for many of them; see {@link io.raftwire.raft.node} and {@link
 * io.raftwire.raft.host}.
 */
@NullMarked
module io.raftwire.node {
  requires transitive io.raftwire.client;
  requires transitive io.raftwire.raft;
  requires transitive io.raftwire.transport;
  requires static transitive org.jspecify;
  requires io.netty.common;
  requires io.raftwire.storage;
  requires jdk.unsupported;
  requires org.slf4j;

  exports io.raftwire.raft.admin;
  exports io.raftwire.raft.catalog;
  exports io.raftwire.raft.host;
  exports io.raftwire.raft.node;
  exports io.raftwire.raft.node.spi;
}
