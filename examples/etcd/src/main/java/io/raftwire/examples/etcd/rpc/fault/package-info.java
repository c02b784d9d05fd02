// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Fault injection for client connections. etcd's counterpart is the proxy of its tests. */
@NullMarked
package io.raftwire.examples.etcd.rpc.fault;

import org.jspecify.annotations.NullMarked;
