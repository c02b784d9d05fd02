// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The bounded queues that carry the back-pressure. They are thread-safe.
 *
 * <p>A {@code Lane} holds outgoing messages, which a channel consumes as a flux on its event loop.
 * The {@code Inbox} merges the messages of all connections for a single subscriber. It emits on the
 * event loop that received a message, or on the thread that requests it.
 */
@NullMarked
package io.raftwire.http.internal.queue;

import org.jspecify.annotations.NullMarked;
