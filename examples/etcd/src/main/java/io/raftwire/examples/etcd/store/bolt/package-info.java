// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads and writes etcd's database file, the format of snapshots (go.etcd.io/bbolt). */
@NullMarked
package io.raftwire.examples.etcd.store.bolt;

import org.jspecify.annotations.NullMarked;
