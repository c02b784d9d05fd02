// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The parts of a read-only replica: its duties towards the members, and its watches. etcd's
 * counterpart is a learner.
 */
@NullMarked
package io.raftwire.examples.etcd.server.replica;

import org.jspecify.annotations.NullMarked;
