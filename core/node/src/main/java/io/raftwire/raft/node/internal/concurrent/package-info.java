// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Queues, permits and requests, and the guards that keep a failure of application code from
 * spreading. They know no other part of the node.
 */
@NullMarked
package io.raftwire.raft.node.internal.concurrent;

import org.jspecify.annotations.NullMarked;
