// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Outgoing connections: name resolution, dialling with TLS, and connection pools. The classes are
 * thread-safe, and responses arrive on the event loops for requests.
 *
 * <p>If a name server has returned no address after 250 ms, the next one is asked too, and at last
 * the JVM.
 *
 * <p>Requests to a URL that only a caller has named are limited until a member accepts one. One
 * address gets 8 requests and then ever fewer, down to one in 64 s. All addresses together get 64,
 * and then one per second.
 */
@NullMarked
package io.raftwire.http.internal.dial;

import org.jspecify.annotations.NullMarked;
