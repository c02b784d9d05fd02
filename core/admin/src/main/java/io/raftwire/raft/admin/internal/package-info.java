// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The client's side of {@code admin.proto}: {@code DefaultRaftAdmin} builds each request, which the
 * node's {@code AdminService} serves. Methods may be called from any thread.
 */
@NullMarked
package io.raftwire.raft.admin.internal;

import org.jspecify.annotations.NullMarked;
