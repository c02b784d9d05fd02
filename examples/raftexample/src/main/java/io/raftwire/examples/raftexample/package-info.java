// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
/**
 * etcd's {@code contrib/raftexample}: a replicated map from the transport, the algorithm and the
 * log. Start reading at {@code RaftLoop}.
 */
@NullMarked
package io.raftwire.examples.raftexample;

import org.jspecify.annotations.NullMarked;
