// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Requests between members besides Raft's, and the operations that are forwarded to the leader
 * (etcd's etcdhttp/peer.go and lease/leasehttp).
 */
@NullMarked
package io.raftwire.examples.etcd.server.peer;

import org.jspecify.annotations.NullMarked;
