// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The members of a cluster: their formats, the initial and the barred ones, and their changes.
 *
 * <p>{@code OperationCall} repeats a request, and the {@code Reconfiguration} of the leader takes
 * one step for each. Both run on the Raft worker of the group.
 */
@NullMarked
package io.raftwire.raft.node.internal.membership;

import org.jspecify.annotations.NullMarked;
