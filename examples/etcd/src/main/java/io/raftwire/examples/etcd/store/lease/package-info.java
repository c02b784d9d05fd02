// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Leases and their attached keys. */
@NullMarked
package io.raftwire.examples.etcd.store.lease;

import org.jspecify.annotations.NullMarked;
