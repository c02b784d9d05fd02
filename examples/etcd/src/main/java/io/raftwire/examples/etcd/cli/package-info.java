// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/** The command line: etcd's flags, and a subcommand that runs a local cluster. */
@NullMarked
package io.raftwire.examples.etcd.cli;

import org.jspecify.annotations.NullMarked;
