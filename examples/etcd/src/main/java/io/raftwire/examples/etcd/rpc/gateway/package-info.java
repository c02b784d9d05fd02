// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Plain HTTP requests, and the JSON gateway over HTTP and WebSockets (etcd's grpc-gateway). */
@NullMarked
package io.raftwire.examples.etcd.rpc.gateway;

import org.jspecify.annotations.NullMarked;
