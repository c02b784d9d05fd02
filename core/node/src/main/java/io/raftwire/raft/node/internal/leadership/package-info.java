// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Who leads, refuses commands and is ready, which {@code Decision} determines from the reports,
 * from {@code Health} and from {@code LeaderContact}, and when a group sleeps. The group's Raft
 * worker owns these classes.
 *
 * <p>Election timers do not count the time in which votes are fsynced. A group falls asleep by
 * agreement of its leader and every member that responds.
 */
@NullMarked
package io.raftwire.raft.node.internal.leadership;

import org.jspecify.annotations.NullMarked;
