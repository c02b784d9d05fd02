// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Lease service (etcd's v3rpc/lease.go). */
@NullMarked
package io.raftwire.examples.etcd.api.lease;

import org.jspecify.annotations.NullMarked;
