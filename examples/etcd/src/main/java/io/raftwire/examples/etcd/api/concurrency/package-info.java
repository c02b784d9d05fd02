// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Lock and Election services (etcd's api/v3lock and api/v3election). */
@NullMarked
package io.raftwire.examples.etcd.api.concurrency;

import org.jspecify.annotations.NullMarked;
