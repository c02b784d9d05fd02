// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** etcd's peer protocol over Reactor Netty; see {@link io.raftwire.http}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.http {
  requires transitive io.raftwire.http.base;
  requires static transitive org.jspecify;
  requires com.fasterxml.jackson.core;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;

  exports io.raftwire.http;
  exports io.raftwire.http.codec to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.control to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.peer to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.probe to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.queue to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.remote to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.snapshot to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.stream to
      io.raftwire.http.multiplex;
}
