// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** A replicated counter: the smallest whole service on the node. */
@NullMarked
package io.raftwire.examples.counter;

import org.jspecify.annotations.NullMarked;
