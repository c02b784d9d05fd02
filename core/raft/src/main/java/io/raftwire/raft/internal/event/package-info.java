// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The events of the algorithm, which the node and the tests observe. */
@NullMarked
package io.raftwire.raft.internal.event;

import org.jspecify.annotations.NullMarked;
