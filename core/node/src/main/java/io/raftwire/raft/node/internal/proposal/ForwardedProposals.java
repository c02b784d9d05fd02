// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raftpb.Message;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The proposals of other members that wait at the leader, because its disk or its quorum has yet to
 * take the earlier entries. If the leader dropped them, they would cross the network again. A
 * Raftwire sender limits its bytes in flight, so the memory budget is only a last resort.
 *
 * <p>They take turns with this member's own proposals. Otherwise, a stream of commands from one
 * side could keep a large command of the other side waiting for ever. Accessed on the Raft thread.
 */
public final class ForwardedProposals {
  private final MemoryBudget.Share memory;
  private final Predicate<Message> step;
  private final BooleanSupplier sendOwn;
  private final ArrayDeque<Message> queue = new ArrayDeque<>(0);
  // The number of messages before the next turn of this member's own proposals.
  private int ahead;
  private boolean ownWaits;

  /**
   * Creates an empty queue.
   *
   * @param step passes a message to Raft, or returns false if it has to wait
   * @param sendOwn passes this member's proposals to Raft, or returns false if all have to wait
   */
  public ForwardedProposals(
      MemoryBudget.Share memory, Predicate<Message> step, BooleanSupplier sendOwn) {
    this.memory = memory;
    this.step = step;
    this.sendOwn = sendOwn;
  }

  /** Passes on a message or queues it, and returns false if it is dropped instead. */
  public boolean offer(Message message) {
    return (queue.isEmpty() && !ownWaits && step.test(message))
        || (memory.tryAdd(message.getSerializedSize()) && queue.add(message));
  }

  /** Passes on the waiting messages and this member's own proposals, as far as Raft takes them. */
  public void send() {
    do {
      for (; ahead > 0; ahead--) {
        if (!step.test(queue.element())) {
          return;
        }
        memory.release(queue.remove().getSerializedSize());
      }
      ownWaits = !sendOwn.getAsBoolean();
      ahead = ownWaits ? 0 : queue.size();
    } while (ahead > 0);
  }

  /** Drops the waiting messages, after a change of the leader. */
  public void clear() {
    queue.clear();
    ahead = 0;
    memory.release(memory.held());
  }
}
