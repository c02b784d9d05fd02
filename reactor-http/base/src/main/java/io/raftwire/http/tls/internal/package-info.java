// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The delegating context and the matching of names, which the dialer also uses. Not exported. */
@NullMarked
package io.raftwire.http.tls.internal;

import org.jspecify.annotations.NullMarked;
