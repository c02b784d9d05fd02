// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Many Raft groups over shared connections, a Raftwire extension without a counterpart in etcd.
 *
 * <p>{@code Groups} holds the running {@code GroupView}s, whose {@code GroupPeer}s listen to the
 * {@code Route} of their URLs. A route finds out which {@code Host} is there. A host has a control
 * stream and a data stream in each direction, and a {@code FairLane} for each that it writes.
 */
@NullMarked
package io.raftwire.http.group;

import org.jspecify.annotations.NullMarked;
