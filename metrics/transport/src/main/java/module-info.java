// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** Micrometer meters for a Raftwire transport; see {@link io.raftwire.metrics}. */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.metrics {
  requires transitive io.raftwire.transport;
  requires transitive micrometer.commons;
  requires transitive micrometer.core;
  requires transitive micrometer.observation;
  requires transitive reactor.netty.http;
  requires static transitive org.jspecify;
  requires static io.raftwire.raft;
  requires io.netty.codec;
  requires io.netty.codec.http;
  requires io.netty.common;
  requires io.netty.transport;
  requires reactor.netty.core;

  exports io.raftwire.metrics;
  exports io.raftwire.metrics.dashboard;
  exports io.raftwire.metrics.docs;
  exports io.raftwire.metrics.driver;
  exports io.raftwire.metrics.internal to
      io.raftwire.metrics.node;
  exports io.raftwire.metrics.internal.member to
      io.raftwire.metrics.node;
  exports io.raftwire.metrics.internal.report to
      io.raftwire.metrics.node;
}
