// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Connects the replicas of a host to the multiplexed transport. The package owns no thread. */
@NullMarked
package io.raftwire.raft.host.internal.transport;

import org.jspecify.annotations.NullMarked;
