// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The requests of clients over HTTP: a {@link io.raftwire.http.client.RaftHttpConnector} sends
 * them, and a {@link io.raftwire.http.client.RaftHttpClientPort} serves them.
 */
@NullMarked
package io.raftwire.http.client;

import org.jspecify.annotations.NullMarked;
