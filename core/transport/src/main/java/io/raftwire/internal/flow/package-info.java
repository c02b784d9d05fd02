// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Where the application's Reactor code meets a transport. All transports share these classes, so
 * they have the same rules for threads, demand and termination. Not API.
 *
 * <p>A {@code PeerSink} subscribes to the application's publishers. An {@code InboundQueue} emits
 * to its subscriber, and the {@code Inbox} has two of them. Both call the application under no
 * lock, and in {@link io.raftwire.internal.Turns}.
 */
@NullMarked
package io.raftwire.internal.flow;

import org.jspecify.annotations.NullMarked;
