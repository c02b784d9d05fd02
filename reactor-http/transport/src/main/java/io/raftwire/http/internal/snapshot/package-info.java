// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Sends and receives snapshot messages together with the database that follows them, and sends
 * those without one. A transfer's network I/O runs on the event loop of its connection.
 */
@NullMarked
package io.raftwire.http.internal.snapshot;

import org.jspecify.annotations.NullMarked;
