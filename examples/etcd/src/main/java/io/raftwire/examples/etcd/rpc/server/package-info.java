// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The server that serves gRPC, the gateway and plain HTTP on one port (etcd's embed/serve.go). */
@NullMarked
package io.raftwire.examples.etcd.rpc.server;

import org.jspecify.annotations.NullMarked;
