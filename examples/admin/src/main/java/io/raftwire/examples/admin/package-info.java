// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The admin tool: a command line for {@link io.raftwire.raft.admin.RaftAdmin} and {@link
 * io.raftwire.raft.admin.RaftFiles}. A command runs and blocks on the main thread.
 */
@NullMarked
package io.raftwire.examples.admin;

import org.jspecify.annotations.NullMarked;
