// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.PeerProgress.State;

/**
 * The leader's replication state for one member (etcd: {@code tracker.Progress}). Invariant: {@code
 * match < next}; the entries between them are in flight.
 */
final class Progress {

  private final Inflights inflights;
  private State state = State.PROBE;
  private long match;
  private long next;
  private boolean learner;

  // The highest commit index sent to the member.
  private long sentCommit;
  // With piggyback, the member waits for the commit of this index. Until sentCommit reaches it,
  // each commit is sent at once. After that, the next append or heartbeat interval carries it.
  private long awaitedCommit;
  // With piggyback: the intervals since the last heartbeat, and the match index at its response.
  private int omittedHeartbeats;
  private long matchAtHeartbeat;
  private long pendingSnapshot;
  private boolean recentActive;

  // Set while replication waits for a response from the member.
  private boolean paused;
  // With thrifty: whether the latest commit did not need the member, so that new entries may wait.
  private boolean deferred;

  // As of the latest append with entries: the leader's last index, and the append's payload.
  private long backlogIndex;
  private long appendBytes;

  Progress(long next, boolean learner, Inflights inflights) {
    this.next = next;
    this.backlogIndex = next - 1;
    this.learner = learner;
    this.inflights = inflights;
  }

  State state() {
    return state;
  }

  long match() {
    return match;
  }

  long next() {
    return next;
  }

  boolean isLearner() {
    return learner;
  }

  void setLearner(boolean learner) {
    this.learner = learner;
  }

  boolean isRecentActive() {
    return recentActive;
  }

  void setRecentActive(boolean recentActive) {
    this.recentActive = recentActive;
  }

  boolean isPaused() {
    return paused || state == State.SNAPSHOT;
  }

  /** Resumes replication. */
  void resume() {
    paused = false;
  }

  /** Pauses replication until the member responds. */
  void pause() {
    paused = true;
  }

  /** Returns whether appends wait; see {@link RaftConfig#thrifty()}. */
  boolean isDeferred() {
    // With a full window, only an empty append can show that the others were lost.
    boolean keepsUp = state == State.REPLICATE && !inflights.isFull() && !hasBacklog();
    return deferred && keepsUp && !isAwaitingCommit();
  }

  void setDeferred(boolean deferred) {
    this.deferred = deferred;
  }

  /** Returns whether the next append may carry entries; otherwise it must be empty. */
  boolean canSendEntries() {
    return state != State.REPLICATE || !inflights.isFull();
  }

  /** Starts probing after the match index, or after the pending snapshot if that is higher. */
  void becomeProbe() {
    long from = state == State.SNAPSHOT ? Unsigned.max(match, pendingSnapshot) : match;
    become(State.PROBE, from + 1);
    sentCommit = Unsigned.min(sentCommit, next - 1);
  }

  /** Starts probing after the entries in flight, which may still arrive. */
  void probeAfterInflights() {
    become(State.PROBE, next);
  }

  /** Starts probing after the match index, ignoring the snapshot that failed. */
  void snapshotFailed() {
    pendingSnapshot = 0;
    becomeProbe();
  }

  void becomeReplicate() {
    become(State.REPLICATE, match + 1);
  }

  void becomeSnapshot(long index) {
    become(State.SNAPSHOT, index + 1);
    pendingSnapshot = index;
    sentCommit = index;
  }

  private void become(State newState, long newNext) {
    state = newState;
    next = newNext;
    paused = false;
    pendingSnapshot = 0;
    inflights.clear();
  }

  /** Records that an append with this many entries, starting at {@link #next}, was sent. */
  void sentEntries(int entries, long bytes) {
    if (state == State.REPLICATE) {
      if (entries > 0) {
        next += entries;
        inflights.add(next - 1, bytes);
      }
      paused = inflights.isFull();
    } else if (entries > 0) {
      paused = true;
    }
  }

  /** Records the leader's last index at the time of an append with entries, and its payload. */
  void noteBacklog(long lastIndex, long bytes) {
    backlogIndex = lastIndex;
    appendBytes = bytes;
  }

  /**
   * Returns whether the next entry existed at the time of an earlier append, or before the first.
   */
  boolean hasBacklog() {
    return !Unsigned.less(backlogIndex, next);
  }

  long appendBytes() {
    return appendBytes;
  }

  /** Counts an interval without a heartbeat, and returns their number since the last one. */
  int omitHeartbeat() {
    return ++omittedHeartbeats;
  }

  void sentHeartbeat() {
    omittedHeartbeats = 0;
  }

  /** Returns whether the match index has advanced since the previous call. */
  boolean takeAdvanced() {
    boolean advanced = match != matchAtHeartbeat;
    matchAtHeartbeat = match;
    return advanced;
  }

  void sentCommit(long commit) {
    sentCommit = commit;
  }

  /** Notes that the member waits to learn that an index is committed. */
  void awaitCommit(long index) {
    awaitedCommit = Unsigned.max(awaitedCommit, index);
  }

  boolean isAwaitingCommit() {
    return Unsigned.less(sentCommit, awaitedCommit);
  }

  /** Returns whether sending this commit index could advance the member's commit index. */
  boolean canBumpCommit(long commit) {
    return Unsigned.less(sentCommit, commit) && Unsigned.less(sentCommit, next - 1);
  }

  /**
   * Records that the member has all entries up to an index.
   *
   * @return false if the match index did not advance
   */
  boolean acknowledge(long index) {
    if (!Unsigned.less(match, index)) {
      return false;
    }
    match = index;
    next = Unsigned.max(next, index + 1);
    paused = false;
    return true;
  }

  /** Frees the in-flight messages up to an acknowledged index. */
  void freeInflights(long index) {
    inflights.freeUpTo(index);
  }

  /**
   * Handles a rejected append by decreasing {@link #next} to where the logs may match.
   *
   * @return false if the rejection is stale
   */
  boolean reject(long rejected, long hint) {
    if (state == State.REPLICATE) {
      if (!Unsigned.less(match, rejected)) {
        return false;
      }
      next = match + 1;
    } else {
      // Probes are sent one at a time, so a rejection of any but the last one is stale.
      if (next - 1 != rejected) {
        return false;
      }
      next = Unsigned.max(Unsigned.min(rejected, hint + 1), match + 1);
      paused = false;
    }
    sentCommit = Unsigned.min(sentCommit, next - 1);
    return true;
  }

  PeerProgress view() {
    return new PeerProgress(
        state,
        match,
        next,
        learner,
        isPaused(),
        pendingSnapshot,
        recentActive,
        inflights.count(),
        inflights.isFull());
  }
}
