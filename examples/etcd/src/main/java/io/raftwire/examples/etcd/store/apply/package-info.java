// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Applies log entries to the store. This is the only place where requests change state. */
@NullMarked
package io.raftwire.examples.etcd.store.apply;

import org.jspecify.annotations.NullMarked;
