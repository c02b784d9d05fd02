// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The headers by which members identify themselves, and announce Raftwire's extensions. */
@NullMarked
package io.raftwire.http.internal.headers;

import org.jspecify.annotations.NullMarked;
