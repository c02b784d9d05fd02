// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads the write-ahead log that etcd keeps in {@code member/wal} (etcd's storage/wal). */
@NullMarked
package io.raftwire.examples.etcd.store.wal;

import org.jspecify.annotations.NullMarked;
