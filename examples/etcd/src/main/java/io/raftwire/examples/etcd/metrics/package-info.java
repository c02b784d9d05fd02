// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * A member's metrics, under the names that etcd's dashboards and alerts expect (etcd's metrics.go
 * files).
 */
@NullMarked
package io.raftwire.examples.etcd.metrics;

import org.jspecify.annotations.NullMarked;
