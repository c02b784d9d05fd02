// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Leases and their attached keys (etcd's server/lease). */
@NullMarked
package io.raftwire.examples.etcd.store.lease;

import org.jspecify.annotations.NullMarked;
