// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Benchmarks Raftwire against etcd's rafthttp.
 *
 * <p>{@link io.raftwire.examples.bench.Compare} parses the command line, {@link
 * io.raftwire.examples.bench.Testbed} starts two processes for each measurement, and {@link
 * io.raftwire.examples.bench.Endpoint} is such a process; main.go is its equivalent with rafthttp.
 */
@NullMarked
package io.raftwire.examples.bench;

import org.jspecify.annotations.NullMarked;
