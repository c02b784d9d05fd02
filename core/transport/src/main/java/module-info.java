// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** The contract of a Raft peer transport; see {@link io.raftwire}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.transport {
  requires transitive com.google.protobuf;
  requires transitive io.netty.buffer;
  requires transitive org.reactivestreams;
  requires transitive org.slf4j;
  requires transitive reactor.core;
  requires static transitive org.jspecify;
  requires io.netty.common;
  requires static reactor.blockhound;

  exports io.raftwire;
  exports io.raftwire.raftpb;
  exports io.raftwire.internal to
      io.raftwire.admin,
      io.raftwire.client,
      io.raftwire.host,
      io.raftwire.http,
      io.raftwire.http.base,
      io.raftwire.http.client,
      io.raftwire.http.multiplex,
      io.raftwire.metrics,
      io.raftwire.node,
      io.raftwire.raft,
      io.raftwire.storage,
      io.raftwire.testing;
  exports io.raftwire.internal.file to
      io.raftwire.admin,
      io.raftwire.host,
      io.raftwire.node,
      io.raftwire.storage;
  exports io.raftwire.internal.flow to
      io.raftwire.http,
      io.raftwire.http.multiplex,
      io.raftwire.testing;
  exports io.raftwire.internal.linkage to
      io.raftwire.http,
      io.raftwire.http.base,
      io.raftwire.http.client,
      io.raftwire.metrics,
      io.raftwire.node;
}
