// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Both ends of a stream channel: a long-lived chunked HTTP response, bridged to back-pressured
 * fluxes.
 *
 * <pre>
 * Lane.batches() → OutgoingStream → chunked response → IncomingStream → RaftTransport.inbound()
 *      requests while writable        TCP flow control      reads while there is demand
 * </pre>
 *
 * Reactor Netty handles the request and the response head. Only the endless body is read and
 * written by Netty handlers. Both transports use them. A stream belongs to the event loop of its
 * connection.
 *
 * <p>Raftwire adds these headers to a stream:
 *
 * <pre>
 * X-Raftwire-Max-Message-Bytes  request   the reader's limit
 * X-Raftwire-Idle-Millis        request   the reader's stall timeout; the writer sends three link
 *                                         heartbeats within it
 * X-Raftwire-Token              request   a secret of the calling process, different for each peer
 * X-Raftwire-Token-Digest       response  the SHA-256 of the token that the responder sends in its
 *                                         own requests to the caller
 * </pre>
 *
 * <p>While A reads a stream that it has dialled at B's URL, only a request with B's token can
 * replace B's streams. So B replaces a half-open stream at once.
 *
 * <p>The reader of a compressed stream decompresses in pieces of 64 KiB, and checks each message's
 * length before it allocates. After 2 MiB, it yields to the other connections of its event loop.
 *
 * <p>A dial without a response is kept, because the peer or its TLS handshake may be slow. A second
 * dial runs beside it, and starts over after each stall timeout. The first response wins. The
 * backoff is at most 100 ms plus half of the stall timeout.
 */
@NullMarked
package io.raftwire.http.internal.stream;

import org.jspecify.annotations.NullMarked;
