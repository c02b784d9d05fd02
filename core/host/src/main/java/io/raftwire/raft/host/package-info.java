// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Many Raft groups in one process, with one port and one log: start with {@link
 * io.raftwire.raft.host.RaftHost#builder}. A service with one group needs only {@link
 * io.raftwire.raft.node}.
 */
@NullMarked
package io.raftwire.raft.host;

import org.jspecify.annotations.NullMarked;
