// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Micrometer meters and traces for nodes, hosts and clients; start with {@link
 * io.raftwire.metrics.node.RaftwireMetrics}.
 *
 * <p>Recording a group that is not selected takes no lock, except at a leader change. The busiest
 * groups are published by rank. A {@code group} tag would leave a series in Prometheus for every
 * group that was ever among them. Under an even load, that is all groups.
 */
@NullMarked
package io.raftwire.metrics.node;

import org.jspecify.annotations.NullMarked;
