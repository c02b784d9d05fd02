// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The KV service (etcd's v3rpc/key.go). */
@NullMarked
package io.raftwire.examples.etcd.api.kv;

import org.jspecify.annotations.NullMarked;
