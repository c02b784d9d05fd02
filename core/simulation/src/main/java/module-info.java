// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** A deterministic simulation of nodes and hosts; see {@link io.raftwire.simulation}. */
@NullMarked
module io.raftwire.simulation {
  requires transitive io.raftwire.node;
  requires static transitive org.jspecify;
  requires io.netty.common;
  requires io.raftwire.host;
  requires io.raftwire.testing;

  exports io.raftwire.simulation;
}
