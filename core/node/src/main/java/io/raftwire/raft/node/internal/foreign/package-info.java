// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * {@code ClusterMode} is the one object in which a cluster of real etcd members differs from one of
 * Raftwire nodes. No thread owns these classes.
 */
@NullMarked
package io.raftwire.raft.node.internal.foreign;

import org.jspecify.annotations.NullMarked;
