// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the requests of handles and clients: {@code PrincipalService} authorizes one, {@code
 * GroupAccess} finds a replica, and {@code ReplicaService} runs it there.
 */
@NullMarked
package io.raftwire.raft.node.internal.client;

import org.jspecify.annotations.NullMarked;
