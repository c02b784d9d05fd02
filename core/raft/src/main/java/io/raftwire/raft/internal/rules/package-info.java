// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The rules that the node and the driver share. Each class takes facts and a time, returns a
 * decision, and knows neither loop. All of them are accessed on the algorithm's thread.
 *
 * <p>A time has the caller's unit: the node counts nanoseconds, and the driver counts ticks. {@code
 * FaultTableTest} gives the same faults to both, and needs a row for each new rule.
 */
@NullMarked
package io.raftwire.raft.internal.rules;

import org.jspecify.annotations.NullMarked;
