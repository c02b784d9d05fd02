// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Registers and removes meters, for the recorders of the transport and of the node. Not API. */
@NullMarked
package io.raftwire.metrics.internal;

import org.jspecify.annotations.NullMarked;
