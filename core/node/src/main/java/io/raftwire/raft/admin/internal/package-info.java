// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Both sides of {@code admin.proto}: {@code DefaultRaftAdmin} builds each request, and {@code
 * AdminService} serves it. Methods may be called from any thread.
 */
@NullMarked
package io.raftwire.raft.admin.internal;

import org.jspecify.annotations.NullMarked;
