// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of {@code RaftHost}. Not exported.
 *
 * <p>{@code DefaultRaftHost} assembles the parts. Changes flow one way: {@code HostOperations} and
 * the {@code PlacementDriver} propose commands to the catalog. On each host, the {@code Reconciler}
 * then follows the catalog: it creates and deletes replicas in the {@code GroupStore}, runs them in
 * the {@code GroupRegistry}, and changes the members of the groups that it leads.
 *
 * <p>A member id has its host's id in the low 48 bits. The high 16 bits count the later members of
 * the group. The group id chooses a new group's first leader.
 */
@NullMarked
package io.raftwire.raft.host.internal;

import org.jspecify.annotations.NullMarked;
