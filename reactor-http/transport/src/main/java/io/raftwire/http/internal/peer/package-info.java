// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The channels to one member, and the routing of messages among them. The classes are thread-safe.
 * A message is routed on its sender's thread.
 */
@NullMarked
package io.raftwire.http.internal.peer;

import org.jspecify.annotations.NullMarked;
