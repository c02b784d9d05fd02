// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The simulated links between machines, and the transports that use them. Everything runs on the
 * one thread that drives the run.
 */
@NullMarked
package io.raftwire.simulation.internal.network;

import org.jspecify.annotations.NullMarked;
