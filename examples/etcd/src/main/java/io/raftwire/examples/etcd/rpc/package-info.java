// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What gRPC, the JSON gateway and in-process calls share: services, methods, routes, calls and
 * memory accounting. etcd uses grpc-go for this.
 */
@NullMarked
package io.raftwire.examples.etcd.rpc;

import org.jspecify.annotations.NullMarked;
