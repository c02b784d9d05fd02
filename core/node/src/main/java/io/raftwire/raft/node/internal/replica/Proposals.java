// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.replica;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RaftEvent;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.SessionCommand;
import io.raftwire.raft.node.internal.startup.ClusterMode;
import io.raftwire.raft.node.internal.startup.MemberChanges;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.Request;
import io.raftwire.raft.node.internal.support.SequenceMap;
import io.raftwire.raft.node.internal.support.Submission;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * This node's proposals that are not committed yet. With client sessions they are sent again after
 * a leader change or a delay; in a foreign cluster they are sent once. Accessed on the Raft thread.
 *
 * <p>A proposal that was sent and whose request has timed out is <em>dormant</em>: it gives up its
 * command, but a retry may continue it, so the log is still watched for its outcome. Either its
 * entry is committed, or an entry with a higher floor is, after which all members filter it. A
 * snapshot from the leader hides entries, so the outcome is then looked up in its sessions.
 */
final class Proposals {

  // Bounds the outcomes that all members store for this session.
  private static final int WINDOW = 1 << 16;

  // What an entry adds to its data in a message, at most.
  private static final int ENTRY_OVERHEAD_BYTES = 32;

  // Beyond this number, the outcome of the oldest dormant proposal is given up.
  private static final int MAX_DORMANT = WINDOW / 2;

  // In a batch of either size, the cost of a round no longer matters.
  private static final int MAX_COLLECTED = 64;
  private static final int MAX_COLLECTED_BYTES = 64 << 10;

  private static final class Proposal {
    final Submission submission;
    final long sequence;
    // The sequence number of the predecessor, or 0.
    final long after;
    final @Nullable ConfChange change;
    // The command, until the entry's data replaces it.
    ByteString data;
    boolean encoded;
    // Fixed by the first encoding, so that all entries of a proposal are filtered alike.
    long floor;
    long issuedAt;
    // The number of snapshots that may contain its outcome and have not been searched yet.
    int unsearched;
    boolean queued = true;
    int attempts;
    long sentInTerm;
    long sentAt;
    long retryAt;

    Proposal(Submission submission, long after, ByteString command, @Nullable ConfChange change) {
      this.submission = submission;
      this.sequence = submission.sequence();
      this.after = after;
      this.data = command;
      this.change = change;
    }

    boolean isAwaited() {
      return submission.request() != null;
    }

    long oldestNeeded() {
      return after == 0 ? sequence : after;
    }

    /** Fails the current attempt only. */
    void fail(RequestException.Reason reason, String message) {
      Request<Object> request = submission.request();
      if (request != null) {
        request.fail(reason, message, null);
      }
    }
  }

  private final NodeContext node;
  private final ClusterMode clusterMode;
  private final RaftState state;
  private final Throttle throttle;

  // In a foreign cluster, the base of the proposal ids.
  private final long session;
  private final SequenceMap<Proposal> pending = new SequenceMap<>();
  private final SequenceMap<Proposal> dormant = new SequenceMap<>();
  // The proposals of streams, until they are applied: a successor needs their stored outcomes.
  private final PriorityQueue<Proposal> ordered =
      new PriorityQueue<>(1, Comparator.comparingLong(Proposal::oldestNeeded));
  private final ArrayDeque<Proposal> queue = new ArrayDeque<>();
  private long lastSequence;
  // The highest sequence number and the highest floor among this session's committed entries.
  private long committedSequence;
  private long committedFloor;
  private int searches;
  private boolean blocked;
  private boolean throttled;
  private boolean lost;
  private @Nullable Proposal proposing;

  Proposals(NodeContext node, ClusterMode clusterMode, RaftState state, LongSupplier appliedIndex) {
    this.clusterMode = clusterMode;
    this.throttle = new Throttle(node, appliedIndex);
    this.node = node;
    this.state = state;

    this.session = node.random().nextLong(1, 1L << 62);
  }

  /** Starts or continues a submission, to which the request is attached. */
  void add(Request<Object> request, Submission submission, ByteString command) {
    if (submission.sequence() != 0) {
      resume(request, submission.sequence(), command);
      return;
    }
    Submission previous = submission.takePrevious();
    long after = 0;
    if (previous != null) {
      // Read first, because the apply thread may resolve it between the two calls.
      boolean resolved = previous.isResolved();
      if (previous.sequence() == 0 || (resolved && !previous.isApplied())) {
        submission.skip();
        return;
      }
      after = resolved ? 0 : previous.sequence();
    }
    submission.setSequence(++lastSequence);
    add(new Proposal(submission, after, command, null));
  }

  void add(Request<Object> request, ConfChange change) {
    Submission submission = Submission.unordered(ByteString.EMPTY);
    submission.attach(submission.detach(), request);
    submission.setSequence(++lastSequence);
    ConfChange named = change.toBuilder().setId(session + lastSequence).build();
    add(new Proposal(submission, 0, ByteString.EMPTY, named));
  }

  private void add(Proposal proposal) {
    pending.put(proposal.sequence, proposal);
    queue.add(proposal);
    if (proposal.submission.isOrdered()) {
      ordered.add(proposal);
    }
  }

  private void resume(Request<Object> request, long sequence, ByteString command) {
    Proposal proposal = dormant.remove(sequence);
    if (proposal != null) {
      proposal.data = command;
      proposal.encoded = false;
      proposal.queued |= clusterMode.hasExtensions();
      add(proposal);
    } else {
      proposal = pending.get(sequence);
    }
    // A proposal that is neither dormant nor pending is committed, and waits to be applied.
    if (proposal == null || proposal.attempts > 0) {
      request.markIndeterminate();
    }
    if (proposal != null) {
      failIfSentBefore(proposal, state.dispatchedTerm);
    }
  }

  /** Disposes of a proposal for which no request waits, after its removal from the pending ones. */
  private void retire(Proposal proposal) {
    proposal.data = ByteString.EMPTY;
    if (proposal.attempts == 0) {
      proposal.submission.skip();
    } else if (proposal.change == null && !proposal.submission.isResolved()) {
      dormant.put(proposal.sequence, proposal);
      if (dormant.size() > MAX_DORMANT) {
        Objects.requireNonNull(dormant.remove(dormant.firstKey())).submission.lose();
      }
    }
  }

  /** Returns the lowest sequence number whose outcome the members must still store. */
  private long floor() {
    long floor = pending.isEmpty() ? lastSequence : pending.firstKey();
    trimOrdered();
    if (!ordered.isEmpty()) {
      floor = Math.min(floor, ordered.element().oldestNeeded());
    }
    // Until this member sees a later proposal committed, it may be lagging and get a snapshot.
    Proposal unknown =
        dormant.higher(Math.max(searches > 0 ? 0 : committedSequence, lastSequence - MAX_DORMANT));
    return unknown == null ? floor : Math.min(floor, unknown.sequence);
  }

  private void trimOrdered() {
    while (!ordered.isEmpty() && !ordered.element().isAwaited()) {
      ordered.remove();
    }
  }

  int size() {
    return pending.size();
  }

  /**
   * Returns whether earlier proposals await their commit, and the queued ones are a small batch.
   */
  boolean canWaitForCommit() {
    if (queue.isEmpty() || queue.size() >= Math.min(pending.size(), MAX_COLLECTED)) {
      return false;
    }
    long bytes = 0;
    for (Proposal proposal : queue) {
      bytes += proposal.data.size();
    }
    return bytes < MAX_COLLECTED_BYTES;
  }

  /** Passes the queued proposals to Raft, in batches, as long as it accepts them. */
  void send() {
    // A new member knows no commit index yet, so its commands could look expired.
    while (!blocked && state.leader != 0 && state.commitIndex > 0 && !queue.isEmpty()) {
      List<Proposal> batch = nextBatch();
      if (batch.isEmpty()) {
        return;
      }
      blocked = propose(batch).isDropped();
      if (blocked) {
        for (int i = batch.size() - 1; i >= 0; i--) {
          queue.addFirst(batch.get(i));
        }
        return;
      }
      long now = node.now();
      for (Proposal proposal : batch) {
        Request<Object> request = proposal.submission.request();
        if (request != null) {
          request.markIndeterminate();
        }
        proposal.queued = false;
        proposal.sentInTerm = state.term;
        proposal.sentAt = now;
        proposal.retryAt = now + (node.electionNanos() << Math.min(proposal.attempts, 3));
        if (proposal.attempts++ > 0) {
          node.recorder().event(NodeRecorder.Event.PROPOSAL_RETRIED);
        }
      }
    }
  }

  private List<Proposal> nextBatch() {
    List<Proposal> batch = new ArrayList<>();
    long floor = floor();
    long bytes = 0;
    // A foreign cluster has its own limit, such as etcd's "too many requests".
    long capacity =
        !clusterMode.hasExtensions()
            ? Long.MAX_VALUE
            : throttle.capacity(state.commitIndex, pending.size() - queue.size());
    for (Proposal next; (next = queue.peek()) != null; ) {
      if (!next.queued) {
        queue.remove();
        continue;
      }
      if (!next.isAwaited()) {
        queue.remove();
        if (pending.remove(next.sequence) != null) {
          retire(next);
        }
        continue;
      }
      throttled =
          batch.size() >= capacity
              || (clusterMode.hasExtensions() && next.sequence - floor >= WINDOW);
      if (throttled) {
        break;
      }
      encode(next, floor);
      bytes += next.data.size() + ENTRY_OVERHEAD_BYTES;
      if (!batch.isEmpty() && (next.change != null || bytes > node.settings().batchBytes())) {
        break;
      }
      batch.add(queue.remove());
      if (next.change != null) {
        break;
      }
    }
    return batch;
  }

  private void encode(Proposal proposal, long floor) {
    if (!proposal.encoded && proposal.change == null) {
      proposal.encoded = true;
      if (proposal.issuedAt == 0) {
        proposal.floor = floor;
        proposal.issuedAt = state.commitIndex;
      }
      proposal.data =
          clusterMode.encode(
              new SessionCommand(
                  session,
                  proposal.sequence,
                  proposal.floor,
                  proposal.after,
                  proposal.issuedAt,
                  node.settings().retainedRequestIds(),
                  proposal.submission.requestId(),
                  proposal.data));
    }
  }

  private StepResult propose(List<Proposal> batch) {
    Proposal first = batch.get(0);
    if (first.change == null) {
      List<ByteString> data = new ArrayList<>(batch.size());
      batch.forEach(proposal -> data.add(proposal.data));
      return state.raft.propose(data);
    }
    proposing = first;
    try {
      return state.raft.proposeConfChange(first.change);
    } finally {
      proposing = null;
    }
  }

  /** Fails the configuration change that is being proposed, if it is this node's. */
  void refused(RaftEvent.ConfChangeRefusal reason) {
    if (proposing != null) {
      proposing.fail(RequestException.Reason.REJECTED, "the leader refused the change: " + reason);
    }
  }

  /** Allows another attempt after Raft has dropped a batch. */
  void unblock() {
    blocked = false;
  }

  void leaderChanged() {
    blocked = false;
    if (clusterMode.hasExtensions()) {
      requeue(proposal -> true);
    }
  }

  /** Cancels the backoff of forwarded proposals, because the transport may have lost them. */
  void leaderUnreachable() {
    lost = true;
  }

  void tick() {
    blocked = false;
    long now = node.now();
    throttle.tick();
    if (throttled) {
      shedLoad(now);
    }
    for (Proposal proposal : pending.values()) {
      if (!proposal.isAwaited()) {
        pending.remove(proposal.sequence);
        retire(proposal);
      }
    }
    trimOrdered();
    if (lost) {
      lost = false;
      pending
          .values()
          .forEach(proposal -> proposal.retryAt = proposal.sentAt + node.electionNanos());
    }
    // A leader has its own proposals in its log. A forwarded one may be lost, or dropped without a
    // response by a leader that is at its limit of uncommitted bytes.
    boolean retry = clusterMode.hasExtensions() && !state.isLeader();
    requeue(proposal -> retry && now - proposal.retryAt >= 0);
  }

  // Fails the unsent proposals that have used half of their timeout. If they were sent later, they
  // would only time out, with an indeterminate outcome.
  private void shedLoad(long now) {
    throttled = false;
    for (Proposal proposal : queue) {
      Request<Object> request = proposal.submission.request();
      if (proposal.attempts == 0
          && request != null
          && request.deadline() - now < node.settings().requestTimeout().toNanos() / 2) {
        request.fail(
            RequestException.Reason.OVERLOADED,
            "commands are proposed faster than this member applies them; limit their concurrency",
            null);
      }
    }
  }

  /** Queues the proposals of a forwarded batch again, which the transport did not accept. */
  void dropped(Message message) {
    Set<Long> sequences = new HashSet<>();
    for (Entry entry : message.getEntriesList()) {
      if (entry.getType() != EntryType.EntryNormal) {
        sequences.add(sequenceOfChange(entry));
      } else {
        sequences.add(clusterMode.sequence(entry, clusterMode.envelope(entry), session));
      }
    }
    requeue(proposal -> sequences.contains(proposal.sequence));
    blocked = true;
  }

  private void requeue(Predicate<Proposal> again) {
    queue.clear();
    for (Proposal proposal : pending.values()) {
      proposal.queued = proposal.queued || again.test(proposal);
      if (proposal.queued) {
        queue.add(proposal);
      }
    }
  }

  /** Removes and returns the local submission of a committed command. */
  @Nullable Submission committed(Entry entry, @Nullable SessionCommand envelope) {
    if (pending.isEmpty() && dormant.isEmpty()) {
      return null;
    }
    Proposal proposal = take(clusterMode.sequence(entry, envelope, session));
    if (envelope != null && envelope.session() == session) {
      committedSequence = Math.max(committedSequence, envelope.sequence());
      committedFloor = Math.max(committedFloor, envelope.floor());
      skipBelowFloor(pending);
      skipBelowFloor(dormant);
    }
    if (proposal == null) {
      return null;
    }
    if (proposal.unsearched > 0) {
      proposal.submission.markPossiblyApplied();
    }
    proposal.submission.traceCommit();
    return proposal.submission;
  }

  private void skipBelowFloor(SequenceMap<Proposal> proposals) {
    Proposal next = proposals.higher(0);
    for (; next != null && next.sequence < committedFloor; next = proposals.higher(next.sequence)) {
      if (next.unsearched == 0) {
        take(next.sequence);
        next.submission.skip();
      }
    }
  }

  /** Removes and returns the local submission of a committed configuration change. */
  @Nullable Submission committedChange(Entry entry) {
    Proposal proposal = take(sequenceOfChange(entry));
    return proposal == null ? null : proposal.submission;
  }

  private @Nullable Proposal take(long sequence) {
    Proposal proposal = pending.remove(sequence);
    if (proposal == null) {
      proposal = dormant.remove(sequence);
    }
    if (proposal != null) {
      proposal.queued = false;
      proposal.data = ByteString.EMPTY;
    }
    return proposal;
  }

  /**
   * Notes that a snapshot replaces entries, and returns what must run once it is installed.
   *
   * @param search resolves the submissions that the sessions know, and then calls back on the Raft
   *     thread
   */
  Runnable skipEntries(BiConsumer<List<Applier.Sent>, Runnable> search) {
    List<Proposal> sent = dormant.values();
    pending.values().stream().filter(proposal -> proposal.attempts > 0).forEach(sent::add);
    if (sent.isEmpty() || !clusterMode.hasExtensions()) {
      return () -> {};
    }
    searches++;
    sent.forEach(proposal -> proposal.unsearched++);
    List<Applier.Sent> wanted =
        sent.stream()
            .map(each -> new Applier.Sent(session, each.sequence, each.issuedAt, each.submission))
            .toList();
    return () -> search.accept(wanted, () -> searched(sent));
  }

  private void searched(List<Proposal> sent) {
    searches--;
    for (Proposal proposal : sent) {
      proposal.unsearched--;
      if (proposal.submission.isResolved()) {
        take(proposal.sequence);
      }
    }
    skipBelowFloor(pending);
    skipBelowFloor(dormant);
  }

  // Returns a number that is not pending if the change is another node's.
  private long sequenceOfChange(Entry entry) {
    try {
      return MemberChanges.decode(entry).getId() - session;
    } catch (IllegalArgumentException e) {
      return 0;
    }
  }

  /**
   * Without sessions, fails what an earlier leader has not committed, since it cannot be retried.
   */
  void reachedTerm(long term) {
    if (!clusterMode.hasExtensions()) {
      pending.values().forEach(proposal -> failIfSentBefore(proposal, term));
    }
  }

  private void failIfSentBefore(Proposal proposal, long term) {
    if (!clusterMode.hasExtensions() && !proposal.queued && proposal.sentInTerm < term) {
      proposal.fail(RequestException.Reason.LEADER_CHANGED, "the leader has changed");
    }
  }

  /** Returns whether another member's proposal is one that all members can apply. */
  boolean isValid(Message forwarded) {
    return forwarded.getEntriesList().stream()
        .allMatch(entry -> clusterMode.isValid(entry, node.settings().maxCommandBytes()));
  }
}
