// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Peer TLS: certificates, revocation lists and allowed names, loaded from files that may change at
 * any time. Independent of HTTP and the peer protocol. Its objects are shared by the event loops
 * that run the handshakes.
 */
@NullMarked
package io.raftwire.http.tls;

import org.jspecify.annotations.NullMarked;
