// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Support for testing a service: {@link io.raftwire.testing.TestCluster} runs real nodes on an
 * in-memory network.
 */
@NullMarked
package io.raftwire.testing;

import org.jspecify.annotations.NullMarked;
