// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Background tasks, most of which run only on the leader (etcd's v3compactor, corrupt.go, and the
 * monitors of etcdserver/server.go).
 */
@NullMarked
package io.raftwire.examples.etcd.server.tasks;

import org.jspecify.annotations.NullMarked;
