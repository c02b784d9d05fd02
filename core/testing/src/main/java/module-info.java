// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/**
 * A test cluster and fault injection; see {@link io.raftwire.testing} and {@link
 * io.raftwire.faults}.
 */
@NullMarked
@SuppressWarnings("module") // The modules that it exports to are compiled later.
module io.raftwire.testing {
  requires transitive io.raftwire.node;
  requires static transitive org.jspecify;
  requires static org.junit.jupiter.api;
  requires io.netty.common;
  requires org.slf4j;

  exports io.raftwire.faults;
  exports io.raftwire.testing;
  exports io.raftwire.testing.internal to
      io.raftwire.simulation;
}
