// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import io.raftwire.raft.node.internal.support.MemoryBudget;
import io.raftwire.raftpb.Message;
import java.util.ArrayDeque;
import java.util.function.Predicate;

/**
 * The proposals of other members that wait at the leader, because its disk or its quorum has yet to
 * take the earlier entries. If the leader dropped them, they would cross the network again. Each
 * sender limits its bytes in flight, so the memory budget is only a last resort. Accessed on the
 * Raft thread.
 */
public final class ForwardedProposals {
  private final MemoryBudget.Share memory;
  private final Predicate<Message> process;
  private final ArrayDeque<Message> queue = new ArrayDeque<>(0);

  /** Creates an empty queue, given a step that returns false if a message has to wait. */
  public ForwardedProposals(MemoryBudget.Share memory, Predicate<Message> process) {
    this.memory = memory;
    this.process = process;
  }

  /** Processes a message after the waiting ones, and returns false if it is dropped instead. */
  public boolean offer(Message message) {
    return (queue.isEmpty() && process.test(message))
        || (memory.tryAdd(message.getSerializedSize()) && queue.add(message));
  }

  /** Processes the waiting messages in order, and returns false if the first one still waits. */
  public boolean drain() {
    int before = queue.size();
    while (!queue.isEmpty() && process.test(queue.element())) {
      memory.release(queue.remove().getSerializedSize());
    }
    return queue.isEmpty() || queue.size() < before;
  }

  /** Drops the waiting messages, which their senders send to the next leader. */
  public void clear() {
    queue.clear();
    memory.release(memory.held());
  }
}
