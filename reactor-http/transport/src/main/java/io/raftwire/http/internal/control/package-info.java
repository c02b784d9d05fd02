// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Control requests, an extension of the peer protocol that members use outside of Raft. Requests
 * and responses are handled on event loops.
 *
 * <p>A request is a {@code POST /raftwire/control} of type {@code
 * application/vnd.raftwire.control}. Its response is chunked, and consists of elements that each
 * follow their length in four bytes. A failure before the first element is a status code, and a
 * later one closes the connection without the last chunk.
 *
 * <p>Requests share at most 16 kept-alive connections to each URL, and wait for a free one. A
 * long-running request has a connection of its own.
 */
@NullMarked
package io.raftwire.http.internal.control;

import org.jspecify.annotations.NullMarked;
