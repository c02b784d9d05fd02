// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What happens in a run: clients, operators, faults, and the phases that order them. Everything
 * runs on the one thread that drives the run.
 */
@NullMarked
package io.raftwire.simulation.internal.scenario;

import org.jspecify.annotations.NullMarked;
