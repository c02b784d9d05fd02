// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The commands and queries that clients and hosts send to a Raft group. A transport for clients
 * implements this contract.
 */
@NullMarked
package io.raftwire.group;

import org.jspecify.annotations.NullMarked;
