// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.internal.concurrent.Request;

/** The replica to which a caller's publishers pass their proposals. From any thread. */
public interface Proposer {

  /** Starts an attempt of a proposal. The receiver gets its outcome, once. */
  void propose(Proposal proposal, ByteString command, Request.Receiver<Object> receiver);
}
