// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The client and server of the probes that measure round-trip time and clock difference. A timer
 * starts each probe, and the event loops for requests handle the exchange.
 */
@NullMarked
package io.raftwire.http.internal.probe;

import org.jspecify.annotations.NullMarked;
