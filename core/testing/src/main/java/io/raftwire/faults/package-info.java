// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Injects loss, delay and partitions into any transport, for tests and demonstrations. All classes
 * are thread-safe.
 */
@NullMarked
package io.raftwire.faults;

import org.jspecify.annotations.NullMarked;
