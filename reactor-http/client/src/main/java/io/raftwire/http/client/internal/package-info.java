// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of applications to groups: one protocol, one handler and one client, for the client
 * port and for the forwarding between hosts. Hosts forward with the same frames, at {@code
 * /raftwire/groups/v2/exchange} on the peer port. core/docs/client-protocol.md specifies the
 * protocol.
 *
 * <pre>
 * GroupClient ─▶ ClientExchange ══ frames ══▶ GroupHandler ─▶ ServerExchange ─▶ Gate ─▶ service
 *                curl ── a single request ──▶ GroupHandler ───────────────────▶ Gate ─▶ service
 * </pre>
 */
@NullMarked
package io.raftwire.http.client.internal;

import org.jspecify.annotations.NullMarked;
