// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The catalog of hosts and groups that all hosts replicate, and the pure functions that decide
 * where replicas go, which failure would stop a group, and whether a host is ready. One apply
 * thread at a time changes the catalog, and any thread may read it.
 */
@NullMarked
package io.raftwire.raft.host.internal.placement;

import org.jspecify.annotations.NullMarked;
