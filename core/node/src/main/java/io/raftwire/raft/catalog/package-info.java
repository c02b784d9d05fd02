// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * What the hosts' catalog reports to operators and recorders. A service with one group does not
 * need this package.
 */
@NullMarked
package io.raftwire.raft.catalog;

import org.jspecify.annotations.NullMarked;
