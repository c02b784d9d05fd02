// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** The protocol of clients over Reactor Netty; see {@link io.raftwire.http.client}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.http.client {
  requires transitive io.raftwire.client;
  requires transitive io.raftwire.http.base;
  requires static transitive org.jspecify;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;

  exports io.raftwire.http.client;
  exports io.raftwire.http.client.internal to
      io.raftwire.http.multiplex;
}
