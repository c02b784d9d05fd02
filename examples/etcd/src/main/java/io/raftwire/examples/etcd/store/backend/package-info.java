// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The persistent buckets, on SQLite (etcd's storage/backend). {@code SqliteBackend} buffers writes
 * in {@code Layers} over a {@code Database}, which pools {@code Session}s; {@code Row} defines the
 * checks against damage.
 */
@NullMarked
package io.raftwire.examples.etcd.store.backend;

import org.jspecify.annotations.NullMarked;
