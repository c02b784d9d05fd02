// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Applies log entries to the store; the only place where requests change state (etcd's
 * etcdserver/apply and etcdserver/txn).
 */
@NullMarked
package io.raftwire.examples.etcd.store.apply;

import org.jspecify.annotations.NullMarked;
