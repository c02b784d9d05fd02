// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Channels that call gRPC methods, over the network or in process (etcd's api/v3client). */
@NullMarked
package io.raftwire.examples.etcd.rpc.client;

import org.jspecify.annotations.NullMarked;
