// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The multi-version key-value store and its watches (etcd's storage/mvcc). */
@NullMarked
package io.raftwire.examples.etcd.store.mvcc;

import org.jspecify.annotations.NullMarked;
