// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The delegating context that certificate reloading and the dialer share. Not exported. */
@NullMarked
package io.raftwire.http.tls.internal;

import org.jspecify.annotations.NullMarked;
