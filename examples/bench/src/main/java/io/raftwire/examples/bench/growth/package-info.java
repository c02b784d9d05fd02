// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Measures how the time and the live heap of each public operation grow with its size.
 *
 * <p>{@link io.raftwire.examples.bench.growth.GrowthCommand} starts one process per {@link
 * io.raftwire.examples.bench.growth.Operation}, which runs it at its usual size and at ten times
 * that.
 */
@NullMarked
package io.raftwire.examples.bench.growth;

import org.jspecify.annotations.NullMarked;
