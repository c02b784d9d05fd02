// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Converts the data directory of a Go etcd, and implements {@code --wal-dir}. etcd has no
 * counterpart.
 */
@NullMarked
package io.raftwire.examples.etcd.server.migration;

import org.jspecify.annotations.NullMarked;
