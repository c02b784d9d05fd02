// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Cluster service (etcd's v3rpc/member.go). */
@NullMarked
package io.raftwire.examples.etcd.api.cluster;

import org.jspecify.annotations.NullMarked;
