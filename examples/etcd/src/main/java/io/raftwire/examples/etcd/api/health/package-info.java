// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Health checks over HTTP and gRPC (etcd's etcdhttp/health.go and v3rpc/health.go). */
@NullMarked
package io.raftwire.examples.etcd.api.health;

import org.jspecify.annotations.NullMarked;
