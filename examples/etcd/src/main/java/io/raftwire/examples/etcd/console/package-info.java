// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A member's status page for browsers: static files, per-second samples, and keys by prefix. Keys
 * and values are read like any client request, with the caller's permissions.
 */
@NullMarked
package io.raftwire.examples.etcd.console;

import org.jspecify.annotations.NullMarked;
