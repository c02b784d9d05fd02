// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The persistent storage backend. */
@NullMarked
package io.raftwire.examples.etcd.store.backend;

import org.jspecify.annotations.NullMarked;
