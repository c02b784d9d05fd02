// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.quorum.Changer.Change;
import io.raftwire.raftpb.Message;

/** The behaviour of a member in one role: etcd's {@code stepFunc} and {@code tick}. */
interface Role {

  RaftRole name();

  /** Processes a message with the current term or without a term. */
  StepResult step(Message message);

  void tick();

  /** Called after the core has applied a configuration change. */
  default void membersChanged(Change change) {}

  /** Called after the application has applied entries. */
  default void applied(long payloadBytes) {}
}
