// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The executors that the node and the driver share. */
@NullMarked
package io.raftwire.raft.internal.concurrent;

import org.jspecify.annotations.NullMarked;
