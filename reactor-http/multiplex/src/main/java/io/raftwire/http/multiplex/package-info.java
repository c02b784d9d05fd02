// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The transport between hosts of many groups; see {@link
 * io.raftwire.http.multiplex.HttpMultiplexTransport}.
 */
@NullMarked
package io.raftwire.http.multiplex;

import org.jspecify.annotations.NullMarked;
