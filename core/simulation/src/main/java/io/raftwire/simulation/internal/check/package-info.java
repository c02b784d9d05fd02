// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The safety checks of a run: linearizability, elections and configurations. Everything runs on the
 * one thread that drives the run.
 */
@NullMarked
package io.raftwire.simulation.internal.check;

import org.jspecify.annotations.NullMarked;
