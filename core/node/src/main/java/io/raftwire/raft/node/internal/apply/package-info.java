// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Calls the state machine and filters duplicate commands. One apply thread at a time owns the state
 * of a group; other threads submit work through {@code Applier}.
 *
 * <p>Client sessions filter the duplicates of a retried proposal (Raft thesis, section 6.3). Each
 * command of a {@code proposeAll} stream names its predecessor in the session. All members refuse
 * it unless that one was applied.
 */
@NullMarked
package io.raftwire.raft.node.internal.apply;

import org.jspecify.annotations.NullMarked;
