// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The implementation of {@link io.raftwire.raft.driver.RaftDriver}. Start at {@code
 * DriverLifecycle}, which creates the algorithm, and at {@code DriverLoop}, which orders its work.
 * Unless a class says otherwise, only the tasks on the algorithm's thread use it.
 */
@NullMarked
package io.raftwire.raft.internal.driver;

import org.jspecify.annotations.NullMarked;
