// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * {@link io.raftwire.simulation.Simulation} runs a state machine under faults, deterministically
 * and in virtual time.
 */
@NullMarked
package io.raftwire.simulation;

import org.jspecify.annotations.NullMarked;
