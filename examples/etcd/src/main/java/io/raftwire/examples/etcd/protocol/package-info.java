// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's errors, the decoding of its messages, and the behaviour of Go that members must share
 * (etcd's api module).
 */
@NullMarked
package io.raftwire.examples.etcd.protocol;

import org.jspecify.annotations.NullMarked;
