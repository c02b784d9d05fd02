// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The gRPC protocol over Reactor Netty's HTTP/2 (in etcd, grpc-go's transport). */
@NullMarked
package io.raftwire.examples.etcd.rpc.grpc;

import org.jspecify.annotations.NullMarked;
