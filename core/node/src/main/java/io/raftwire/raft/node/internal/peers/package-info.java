// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What all features of a running replica observe: the state of the algorithm, the members, and the
 * contact with them. The Raft worker of the group owns it. {@code MemberTransport} connects a
 * single node to a transport with etcd's protocol.
 */
@NullMarked
package io.raftwire.raft.node.internal.peers;

import org.jspecify.annotations.NullMarked;
