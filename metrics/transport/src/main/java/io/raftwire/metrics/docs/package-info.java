// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The description of a meter, from which it is registered and documented. */
@NullMarked
package io.raftwire.metrics.docs;

import org.jspecify.annotations.NullMarked;
