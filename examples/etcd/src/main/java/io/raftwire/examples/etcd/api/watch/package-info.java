// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Watch service (etcd's v3rpc/watch.go). */
@NullMarked
package io.raftwire.examples.etcd.api.watch;

import org.jspecify.annotations.NullMarked;
