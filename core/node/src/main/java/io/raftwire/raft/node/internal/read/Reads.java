// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import io.raftwire.raft.ReadState;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.internal.rules.ReadAttempts;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Requests that wait for a read index (Raft thesis, section 6.4) or for an index to be applied.
 * Accessed on the Raft thread.
 */
public final class Reads {

  private static final int MAX_ATTEMPTS = 256;

  /** Waiting requests; {@code attempt} is the first one that started after their arrival. */
  private record Waiter(List<Request<?>> requests, LongConsumer action, long attempt) {
    /** Discards the requests that are done, and returns whether none is left. */
    boolean purge() {
      requests.removeIf(Request::isDone);
      return requests.isEmpty();
    }
  }

  /** A {@code MsgReadIndex}; the term is 0 unless this member was the leader. */
  private record Attempt(long number, long sentAt, long leaderTerm, long commitIndex) {}

  private final NodeContext node;
  private final RaftState state;
  private final Lease lease;
  private final Divergence divergence;
  private final LongSupplier appliedIndex;
  private final ReadAttempts attempts;
  private final ArrayDeque<Waiter> unconfirmed = new ArrayDeque<>(0);
  private final ArrayDeque<Attempt> sent = new ArrayDeque<>(0);
  private final TreeMap<Long, List<Waiter>> unapplied = new TreeMap<>();
  // Whether to request a read index although no read needs it.
  private boolean wanted;

  public Reads(
      NodeContext node,
      RaftState state,
      Lease lease,
      Divergence divergence,
      LongSupplier appliedIndex) {
    this.node = node;
    this.state = state;
    this.lease = lease;
    this.divergence = divergence;
    this.appliedIndex = appliedIndex;
    this.attempts = new ReadAttempts(node.random().nextLong());
  }

  /** Calls an action with the read index, once that is applied. */
  public void add(Request<?> request, ReadConsistency consistency, LongConsumer action) {
    addAll(new ArrayList<>(List.of(request)), consistency, action);
  }

  /** Like {@link #add}, with one action for a batch. Requests that are done may leave that. */
  public void addAll(List<Request<?>> batch, ReadConsistency consistency, LongConsumer action) {
    if (consistency == ReadConsistency.STALE) {
      action.accept(appliedIndex.getAsLong());
    } else if (consistency == ReadConsistency.LEASE && lease.isHeld()) {
      batch.forEach(read -> node.recorder().event(NodeRecorder.Event.LEASE_READ));
      wanted |= lease.expiresSoon();
      // Raft may have committed more in this burst, but nothing of that is applied anywhere yet.
      awaitApplied(batch, state.commitIndex, action);
    } else {
      unconfirmed.add(new Waiter(batch, action, attempts.next()));
    }
  }

  /** Has the leader send its commit index at once, which it may be holding back. */
  public void requestCommitIndex() {
    wanted = true;
  }

  public void awaitApplied(Request<?> request, long index, LongConsumer action) {
    awaitApplied(new ArrayList<>(List.of(request)), index, action);
  }

  private void awaitApplied(List<Request<?>> batch, long index, LongConsumer action) {
    if (index <= appliedIndex.getAsLong()) {
      action.accept(index);
    } else {
      unapplied.computeIfAbsent(index, key -> new ArrayList<>()).add(new Waiter(batch, action, 0));
    }
  }

  /** Requests a read index for the waiting reads, unless a recent request is in flight. */
  public void send() {
    if (attempts.isInFlight()
        || state.leader == 0
        || (unconfirmed.isEmpty() && !wanted && !divergence.needsReadIndex())) {
      return;
    }
    wanted = false;
    sent.add(
        new Attempt(
            attempts.next(), node.now(), state.isLeader() ? state.term : 0, state.commitIndex));
    if (sent.size() > node.limit("read attempts", MAX_ATTEMPTS)) {
      sent.remove();
    }
    state.raft.readIndex(attempts.start());
  }

  public void confirmed(ReadState response) {
    long number = attempts.confirm(response);
    if (number == 0) {
      node.probe("READ_OF_EARLIER_START", true);
      return;
    }
    while (!sent.isEmpty() && sent.element().number() <= number) {
      Attempt attempt = sent.remove();
      node.probe("READ_DROPPED", attempt.leaderTerm() != 0 && attempt.leaderTerm() != state.term);
      if (attempt.number() == number) {
        divergence.checkReadIndex(response.index(), attempt.commitIndex());
        lease.confirmed(attempt.leaderTerm(), attempt.sentAt());
      }
    }
    while (!unconfirmed.isEmpty() && unconfirmed.element().attempt() <= number) {
      Waiter waiter = unconfirmed.remove();
      awaitApplied(waiter.requests(), response.index(), waiter.action());
    }
  }

  /** Runs the actions whose index has been applied. */
  public void applied() {
    long applied = appliedIndex.getAsLong();
    while (!unapplied.isEmpty() && unapplied.firstKey() <= applied) {
      Map.Entry<Long, List<Waiter>> first = unapplied.pollFirstEntry();
      first.getValue().forEach(waiter -> waiter.action().accept(first.getKey()));
    }
  }

  /** Allows another attempt, since the one in flight may be lost. */
  public void retry() {
    attempts.retry();
  }

  /** Returns whether a tick would repeat the request for a read index. */
  public boolean needsTick() {
    return !unconfirmed.isEmpty();
  }

  public void tick() {
    retry();
    unconfirmed.removeIf(Waiter::purge);
    unapplied.values().forEach(waiters -> waiters.removeIf(Waiter::purge));
    unapplied.values().removeIf(List::isEmpty);
  }
}
