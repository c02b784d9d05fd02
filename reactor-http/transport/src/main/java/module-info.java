// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** etcd's peer protocol over Reactor Netty; see {@link io.raftwire.http}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.http {
  requires transitive io.raftwire.http.base;
  requires static transitive org.jspecify;
  requires tools.jackson.core;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;

  exports io.raftwire.http;
  exports io.raftwire.http.internal.codec to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.control to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.peer to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.probe to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.queue to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.remote to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.snapshot to
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.stream to
      io.raftwire.http.multiplex;
}
