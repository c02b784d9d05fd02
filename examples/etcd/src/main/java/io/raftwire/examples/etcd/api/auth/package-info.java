// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The Auth service (etcd's v3rpc/auth.go). */
@NullMarked
package io.raftwire.examples.etcd.api.auth;

import org.jspecify.annotations.NullMarked;
