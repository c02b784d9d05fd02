// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

/**
 * The meters of a service that is composed with a {@code RaftDriver}. Only this package needs
 * {@code raftwire-raft}, which is an optional dependency.
 */
@NullMarked
package io.raftwire.metrics.driver;

import org.jspecify.annotations.NullMarked;
