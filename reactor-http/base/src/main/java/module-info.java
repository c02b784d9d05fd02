// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** The settings, TLS, dialling and the server, which Raftwire's HTTP protocols share. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.http.base {
  requires transitive io.raftwire.transport;
  requires transitive io.netty.handler;
  requires transitive reactor.netty.core;
  requires transitive reactor.netty.http;
  requires static transitive org.jspecify;
  requires io.netty.codec;
  requires io.netty.codec.dns;
  requires io.netty.codec.http;
  requires io.netty.codec.http2;
  requires io.netty.common;
  requires io.netty.resolver;
  requires io.netty.resolver.dns;
  requires io.netty.transport;
  requires io.netty.transport.unix.common;
  requires java.naming;

  exports io.raftwire.http.config;
  exports io.raftwire.http.tls;
  exports io.raftwire.http.internal.dial to
      io.raftwire.http,
      io.raftwire.http.client,
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.headers to
      io.raftwire.http,
      io.raftwire.http.client,
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.netty to
      io.raftwire.http,
      io.raftwire.http.client,
      io.raftwire.http.multiplex;
  exports io.raftwire.http.internal.server to
      io.raftwire.http,
      io.raftwire.http.client,
      io.raftwire.http.multiplex;
}
