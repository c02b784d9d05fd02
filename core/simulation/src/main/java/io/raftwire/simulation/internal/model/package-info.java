// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What a run consists of: machines, the production nodes and hosts on them, and their state
 * machines. Everything runs on the one thread that drives the run.
 */
@NullMarked
package io.raftwire.simulation.internal.model;

import org.jspecify.annotations.NullMarked;
