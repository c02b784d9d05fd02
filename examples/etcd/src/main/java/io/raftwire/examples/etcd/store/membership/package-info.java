// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The members of the cluster, as stored and as written to the log (etcd's api/membership). */
@NullMarked
package io.raftwire.examples.etcd.store.membership;

import org.jspecify.annotations.NullMarked;
