// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** The protocol between hosts over Reactor Netty; see {@link io.raftwire.http.multiplex}. */
@NullMarked
module io.raftwire.http.multiplex {
  requires transitive io.raftwire.http;
  requires transitive io.raftwire.http.client;
  requires static transitive org.jspecify;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;

  exports io.raftwire.http.multiplex;
}
