// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Keeps the members' states equal: compares them, and changes their rules at one position. */
@NullMarked
package io.raftwire.raft.node.internal.compare;

import org.jspecify.annotations.NullMarked;
