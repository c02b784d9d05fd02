// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.raft.client.CommandRejectedException;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of one command of a stream that has an id.
 *
 * @param position the number of the stream's commands before this one
 * @param result what the state machine has returned; null after a rejection
 * @param rejection null unless the state machine has rejected the command
 * @param <R> the result type
 * @see RaftNode#proposeAll(String, java.util.function.LongFunction)
 */
public record StreamResult<R extends @Nullable Object>(
    long position, @Nullable R result, @Nullable CommandRejectedException rejection) {}
