// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What a host and a client share. A request passes {@code DefaultRaftGroup}, which encodes it,
 * {@code ClientSession}, which numbers a command, and {@code RequestRouter}, which finds a process
 * that serves it. The package owns no thread.
 */
@NullMarked
package io.raftwire.raft.client.internal;

import org.jspecify.annotations.NullMarked;
