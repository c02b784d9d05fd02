// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Client sessions, by which {@code Sessions} recognizes a retried command (Raft thesis, section
 * 6.3). The apply thread of the group owns them.
 *
 * <p>Each command of a {@code proposeAll} stream names its predecessor in the session. All members
 * refuse it unless that one was applied.
 */
@NullMarked
package io.raftwire.raft.node.internal.session;

import org.jspecify.annotations.NullMarked;
