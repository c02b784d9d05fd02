// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Determines a member's identity and its initial peers (etcd's etcdserver/bootstrap.go). */
@NullMarked
package io.raftwire.examples.etcd.server.bootstrap;

import org.jspecify.annotations.NullMarked;
