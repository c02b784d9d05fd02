// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Connects a replica to a transport. {@code MemberTransport} does so for one group on the protocol
 * of etcd. The package owns no thread.
 */
@NullMarked
package io.raftwire.raft.node.internal.transport;

import org.jspecify.annotations.NullMarked;
