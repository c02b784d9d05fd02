// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Event loops, the layout of a connection's channel pipeline, and its failures. {@code SocketMeter}
 * counts the bytes that a socket sends and receives. A connection's state belongs to its event
 * loop; everything else is thread-safe.
 */
@NullMarked
package io.raftwire.http.internal.netty;

import org.jspecify.annotations.NullMarked;
