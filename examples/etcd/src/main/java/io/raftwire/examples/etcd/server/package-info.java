// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The public API of an embedded member, which assembles a Raft node, etcd's store and the services
 * around them (etcd's embed).
 */
@NullMarked
package io.raftwire.examples.etcd.server;

import org.jspecify.annotations.NullMarked;
