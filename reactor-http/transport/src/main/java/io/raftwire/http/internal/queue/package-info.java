// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The bounded queues that carry the back-pressure. They are thread-safe.
 *
 * <p>A {@code Lane} holds outgoing messages, which a channel consumes as a flux on its event loop.
 * Received messages wait in the {@code Inbox} of {@code io.raftwire.internal.flow}, and the {@code
 * StallReporter} reports it when they cannot leave.
 */
@NullMarked
package io.raftwire.http.internal.queue;

import org.jspecify.annotations.NullMarked;
