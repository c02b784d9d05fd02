// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.multiplex;

import io.raftwire.ClusterId;
import io.raftwire.raftpb.Message;

/**
 * A Raft message of one of the groups that share a {@link MultiplexTransport}. The transport does
 * not interpret the ids.
 *
 * @param group any 64-bit number, the same on all hosts
 * @param cluster the value of the sender's {@link ClusterId} in that group
 */
public record GroupMessage(long group, long cluster, Message message) {}
