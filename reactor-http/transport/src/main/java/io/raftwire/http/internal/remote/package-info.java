// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The state of a remote member, shared by all channels to it, and the meaning of its error
 * responses. The classes are thread-safe, and own no thread.
 */
@NullMarked
package io.raftwire.http.internal.remote;

import org.jspecify.annotations.NullMarked;
