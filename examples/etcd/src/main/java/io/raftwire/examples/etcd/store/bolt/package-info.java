// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Reads and writes bbolt, etcd's database file format. */
@NullMarked
package io.raftwire.examples.etcd.store.bolt;

import org.jspecify.annotations.NullMarked;
