// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Maintenance service (etcd's v3rpc/maintenance.go). */
@NullMarked
package io.raftwire.examples.etcd.api.maintenance;

import org.jspecify.annotations.NullMarked;
