// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0

/** The meters that a driver and a node have in common. Not API. */
@NullMarked
package io.raftwire.metrics.internal.member;

import org.jspecify.annotations.NullMarked;
