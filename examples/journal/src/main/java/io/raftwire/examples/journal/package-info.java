// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** A replicated file of lines, composed from the transport, the algorithm and the log. */
@NullMarked
package io.raftwire.examples.journal;

import org.jspecify.annotations.NullMarked;
