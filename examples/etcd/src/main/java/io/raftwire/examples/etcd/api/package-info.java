// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What the services of etcd's client API share: their view of the member, callers, reads and
 * proposals (etcd's etcdserver/v3_server.go).
 */
@NullMarked
package io.raftwire.examples.etcd.api;

import org.jspecify.annotations.NullMarked;
