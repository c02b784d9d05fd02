// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Assembles the services into routes, and applies the checks that precede every call (etcd's
 * v3rpc/grpc.go and interceptor.go).
 */
@NullMarked
package io.raftwire.examples.etcd.api.routes;

import org.jspecify.annotations.NullMarked;
