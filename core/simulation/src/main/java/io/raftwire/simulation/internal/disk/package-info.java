// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A simulated disk and its file system, which lose unsynced data in a power loss. Everything runs
 * on the one thread that drives the run.
 */
@NullMarked
package io.raftwire.simulation.internal.disk;

import org.jspecify.annotations.NullMarked;
