// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Adapts a Raft node to etcd: the proposal format, the member format and the state machine. */
@NullMarked
package io.raftwire.examples.etcd.replication;

import org.jspecify.annotations.NullMarked;
