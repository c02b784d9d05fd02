// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Plain HTTP requests, such as health checks and pages (etcd's api/etcdhttp). */
@NullMarked
package io.raftwire.examples.etcd.rpc.http;

import org.jspecify.annotations.NullMarked;
