// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Quorums and configuration changes: majority and joint configurations, and the transitions between
 * them. This package contains only immutable values and arithmetic, independent of the log and of
 * messaging.
 */
@NullMarked
package io.raftwire.raft.internal.quorum;

import org.jspecify.annotations.NullMarked;
