// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Users, roles, permissions and auth tokens (etcd's server/auth). */
@NullMarked
package io.raftwire.examples.etcd.store.auth;

import org.jspecify.annotations.NullMarked;
