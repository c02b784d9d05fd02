// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
import org.jspecify.annotations.NullMarked;

/** Micrometer meters for nodes, hosts and clients; see {@link io.raftwire.metrics.node}. */
@NullMarked
module io.raftwire.metrics.node {
  requires transitive io.raftwire.client;
  requires transitive io.raftwire.metrics;
  requires static transitive org.jspecify;
  requires static io.raftwire.node;

  exports io.raftwire.metrics.node;
}
