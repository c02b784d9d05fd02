// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * {@link io.raftwire.raft.driver.RaftDriver} gives the algorithm a clock and a thread, and orders
 * the stages that send, save and apply its work.
 */
@NullMarked
package io.raftwire.raft.driver;

import org.jspecify.annotations.NullMarked;
