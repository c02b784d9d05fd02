// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import io.raftwire.Delivery;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A received message awaiting delivery to Raft.
 *
 * @param bytes what it is charged with while it waits; at least its protobuf size
 * @param result gets Raft's first acknowledgement or failure; null if the sender does not wait
 */
record InboundMessage(Message message, int bytes, @Nullable CompletableFuture<Void> result)
    implements Delivery, InboundQueue.Item {

  boolean isProposal() {
    return message.getType() == MessageType.MsgProp;
  }

  @Override
  public void acknowledge() {
    if (result != null) {
      result.complete(null);
    }
  }

  @Override
  public void fail(Throwable cause) {
    if (result != null) {
      result.completeExceptionally(cause);
    }
  }
}
