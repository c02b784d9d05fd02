// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Maintenance service and the health checks (etcd's v3rpc/maintenance.go, etcdhttp). */
@NullMarked
package io.raftwire.examples.etcd.api.maintenance;

import org.jspecify.annotations.NullMarked;
