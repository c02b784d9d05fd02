// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** etcd's client API in Reactor's types, for a member in this process or any other. */
@NullMarked
package io.raftwire.examples.etcd.client;

import org.jspecify.annotations.NullMarked;
