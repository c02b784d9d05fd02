// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Operates any service that is built on a node or a host, from outside of it. {@link
 * io.raftwire.raft.admin.RaftAdmin} sends requests to a running member and never blocks. {@link
 * io.raftwire.raft.admin.RaftFiles} works on directories and backups, on the caller's thread.
 */
@NullMarked
package io.raftwire.raft.admin;

import org.jspecify.annotations.NullMarked;
