// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The replicated time. {@code QuorumClock} finds the time of a majority, the {@code Timekeeper} of
 * the leader puts it into entries as {@code Timestamps}, and {@code ReplicatedTime} follows those.
 * {@code ClockWatch} warns of wrong clocks.
 */
@NullMarked
package io.raftwire.raft.node.internal.time;

import org.jspecify.annotations.NullMarked;
