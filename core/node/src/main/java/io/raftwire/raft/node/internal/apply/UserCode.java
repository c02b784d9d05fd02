// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.StateMachine;
import org.jspecify.annotations.Nullable;

/** The application's code that the {@link Applier} calls. */
public record UserCode<C, R extends @Nullable Object>(
    StateMachine<C, R> machine, Codec<C> commands, Codec<R> results) {}
