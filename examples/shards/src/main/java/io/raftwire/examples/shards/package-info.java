// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** Sharded counters: five hosts with one Raft group per shard, and their client. */
@NullMarked
package io.raftwire.examples.shards;

import org.jspecify.annotations.NullMarked;
