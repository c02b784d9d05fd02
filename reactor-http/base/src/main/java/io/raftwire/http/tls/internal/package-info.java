// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** PEM and DER, the delegating context and the matching of names. Not exported. */
@NullMarked
package io.raftwire.http.tls.internal;

import org.jspecify.annotations.NullMarked;
