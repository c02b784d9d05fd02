// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** What the transports of the in-memory network and of the simulation share. Not API. */
@NullMarked
package io.raftwire.testing.internal;

import org.jspecify.annotations.NullMarked;
