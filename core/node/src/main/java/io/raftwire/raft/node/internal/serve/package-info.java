// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Serves the requests of handles and clients: {@code PrincipalService} authorizes one, {@code
 * GroupAccess} finds a replica, and {@code ReplicaService} runs it there. {@code AdminService}
 * serves the requests of operators.
 */
@NullMarked
package io.raftwire.raft.node.internal.serve;

import org.jspecify.annotations.NullMarked;
