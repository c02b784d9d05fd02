// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A run's clock, event queue, randomness and statistics, and the simulated processes and threads.
 * Everything runs on the one thread that drives the run.
 */
@NullMarked
package io.raftwire.simulation.internal.kernel;

import org.jspecify.annotations.NullMarked;
