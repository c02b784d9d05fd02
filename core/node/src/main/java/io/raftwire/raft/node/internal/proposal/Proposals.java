// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.foreign.ProposalDelivery;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.SequenceMap;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's proposals that are not committed yet. Accessed on the Raft thread.
 *
 * <p>A command is sent again only to a new leader, or after the leader has confirmed that it does
 * not have it. A follower whose commands are late sends a {@link ProposalCheck} after them, and the
 * leader responds with its last index. Whatever is not committed by that index has been lost. In a
 * foreign cluster, which would apply a duplicate, a command is sent once.
 *
 * <p>A proposal that was sent and whose request has timed out is <em>dormant</em>: it gives up its
 * command, but a retry may continue it, so the log is still watched for its outcome. Either its
 * entry is committed, or an entry with a higher floor is, after which all members filter it. A
 * snapshot from the leader hides entries, so the outcome is then looked up in its sessions.
 */
public final class Proposals {

  /** The leader to which proposals are sent, and the members to which it replicates them. */
  public interface Route {

    /** Sends a check after the commands so far; see {@link Proposals#checked}. */
    void check(ProposalCheck check);

    /** Notes that a command of a size has not reached the leader's log. */
    void lost(int bytes);

    List<MemberId> voters();

    /** Returns the min application version of the members, or -1 if that is unknown. */
    int minVersion();
  }

  private static final Logger log = LoggerFactory.getLogger(Proposals.class);
  private static final String OVERLOADED =
      "commands are proposed faster than the network, the disks or the state machine take them;"
          + " limit their concurrency";

  // What an entry adds to its data in a message, at most.
  private static final int ENTRY_OVERHEAD_BYTES = 32;

  // Beyond this number, the outcome of the oldest dormant proposal is given up.
  private static final int MAX_DORMANT = ProposalDelivery.WINDOW / 2;

  /** A command that waits until all members have its application version. */
  private record Held(Proposal proposal, ByteString command, long deadline) {
    long bytes() {
      return (long) Request.OVERHEAD_BYTES + command.size();
    }
  }

  private final NodeContext node;
  // The memory that all of the group's requests may take at present.
  private final LongSupplier requestBytes;
  private final ClusterMode clusterMode;
  private final ProposalDelivery delivery;
  private final RaftState state;
  private final Throttle throttle;
  private final LinkWindows.Share window;
  private final Route route;
  private final LogLimiter warnings;

  // In a foreign cluster, the base of the proposal ids.
  private final long session;
  private final SequenceMap<Proposal> pending = new SequenceMap<>();
  private final SequenceMap<Proposal> dormant = new SequenceMap<>();
  private final ArrayDeque<Proposal> queue = new ArrayDeque<>(0);
  private final List<Held> held = new ArrayList<>();
  private long heldBytes;
  private long lastSequence;
  // The highest sequence number and the highest floor among this session's committed entries.
  private long committedSequence;
  private long committedFloor;
  private int searches;
  private boolean blocked;
  private boolean throttled;
  private long throttledSince;
  // How many more bytes may join the queue until the next tick.
  private long spareBytes = Long.MAX_VALUE;
  private long bytesInFlight;
  // The member on whose link the commands depend, or 0.
  private long via;
  // When a command was last committed, or none was in flight.
  private long progressAt;
  private boolean hasCommitted;
  // Whether the bytes in flight wait for something else than the link.
  private boolean stuck;
  private long probedAt;
  // The leader's response to a probe, until this member has reached its index.
  private @Nullable ProposalCheck probe;
  private @Nullable Proposal proposing;

  public Proposals(
      NodeContext node,
      ClusterMode clusterMode,
      RaftState state,
      LongSupplier appliedCount,
      LongSupplier requestBytes,
      LinkWindows.Share window,
      Route route,
      LogLimiter warnings) {
    this.route = route;
    this.requestBytes = requestBytes;
    this.window = window;
    this.warnings = warnings;
    this.probedAt = node.now();
    this.throttledSince = probedAt;
    this.clusterMode = clusterMode;
    this.delivery = clusterMode.delivery();
    this.throttle = new Throttle(node, appliedCount);
    this.node = node;
    this.state = state;

    this.session = node.random().nextLong(1, 1L << 62);
  }

  /** Starts a proposal, or continues it with the request of a further attempt. */
  public void add(Request<Object> request, Proposal proposal, ByteString command) {
    if (!proposal.attach(request)) {
      return;
    }
    if (proposal.sequence == 0) {
      // A change of the members may be the remedy.
      if (spareBytes < command.size() && proposal.change == null) {
        refuse(request);
      } else if (proposal.applicationVersion > 0
          && proposal.applicationVersion > route.minVersion()) {
        hold(request, proposal, command);
      } else {
        spareBytes -= command.size();
        start(proposal, command);
      }
      return;
    }
    // A proposal that is neither dormant nor pending is committed, and waits to be applied.
    if (dormant.remove(proposal.sequence) != null) {
      enqueue(proposal, command);
    }
    if (pending.get(proposal.sequence) != null) {
      failIfSentBefore(proposal, state.dispatchedTerm);
    }
  }

  public void add(Request<Object> request, ConfChange change) {
    Proposal proposal = new Proposal(ByteString.EMPTY, null, 0);
    proposal.change = change.toBuilder().setId(session + lastSequence + 1).build();
    add(request, proposal, ByteString.EMPTY);
  }

  // Members that have just started may be about to publish the version.
  private void hold(Request<Object> request, Proposal proposal, ByteString command) {
    // During an upgrade, one client could otherwise take the memory of all of the group's requests.
    // Without a known version, as during an election, the commands wait like all others.
    if (route.minVersion() >= 0 && heldBytes > requestBytes.getAsLong() / 8) {
      String problem = "too many commands wait until all members have their application version";
      request.fail(RequestException.Reason.OVERLOADED, problem, null);
      return;
    }
    long patience = node.settings().requestTimeout().toNanos() / 2;
    Held one = new Held(proposal, command, node.now() + patience);
    held.add(one);
    heldBytes += one.bytes();
  }

  private void start(Proposal proposal, ByteString command) {
    proposal.session = session;
    proposal.sequence = ++lastSequence;
    enqueue(proposal, command);
  }

  private void enqueue(Proposal proposal, ByteString command) {
    proposal.data = command;
    proposal.encoded = false;
    pending.put(proposal.sequence, proposal);
    queue.add(proposal);
  }

  private boolean maySend(Proposal proposal) {
    return delivery.maySend(proposal.sends());
  }

  /** Disposes of a proposal for which no request waits, after its removal from the pending ones. */
  private void retire(Proposal proposal) {
    proposal.data = ByteString.EMPTY;
    if (proposal.sends() == 0) {
      proposal.skip();
    } else if (proposal.change == null && !proposal.isResolved()) {
      dormant.put(proposal.sequence, proposal);
      if (dormant.size() > node.limit("dormant", MAX_DORMANT)) {
        node.probe("DORMANT_PROPOSAL_LOST", true);
        Objects.requireNonNull(take(dormant.firstKey())).lose();
      }
    } else {
      land(proposal);
    }
  }

  /** Returns the lowest sequence number whose outcome the members must still store. */
  private long floor() {
    long floor = pending.isEmpty() ? lastSequence : pending.firstKey();
    // Until this member sees a later proposal committed, it may be lagging and get a snapshot.
    Proposal unknown =
        dormant.higher(
            Math.max(
                searches > 0 ? 0 : committedSequence,
                lastSequence - node.limit("dormant", MAX_DORMANT)));
    return unknown == null ? floor : Math.min(floor, unknown.sequence);
  }

  public int size() {
    return pending.size();
  }

  /** Returns whether a proposal has yet to be passed to Raft. */
  public boolean hasQueued() {
    return !queue.isEmpty();
  }

  /** Returns whether the proposals need no ticks. */
  public boolean isIdle() {
    return pending.isEmpty() && window.isEmpty();
  }

  /** Returns whether a proposal waits for the next tick. */
  public boolean needsTick() {
    return blocked || throttled || !held.isEmpty();
  }

  /** Gives up the group's share of its link's window. */
  public void close() {
    window.leave();
  }

  /**
   * Passes the queued proposals to Raft, in batches, as long as it accepts them.
   *
   * @return false if Raft has refused the first batch
   */
  public boolean send() {
    boolean sent = false;
    holdWindow();
    // A new member knows no commit index yet, so its commands could look expired.
    while (!blocked
        && state.leader != 0
        && state.commitIndex > state.startIndex
        && !queue.isEmpty()) {
      List<Proposal> batch = nextBatch();
      if (batch.isEmpty()) {
        break;
      }
      long bytes = 0;
      for (Proposal proposal : batch) {
        bytes += proposal.data.size() + ENTRY_OVERHEAD_BYTES;
      }
      // A command that was sent before can no longer be refused, and would time out in the queue.
      boolean waits = batch.get(0).sends() == 0 && !window.tryAcquire(bytes);
      throttled |= waits;
      blocked = !waits && propose(batch).isDropped();
      if (waits || blocked) {
        for (int i = batch.size() - 1; i >= 0; i--) {
          queue.addFirst(batch.get(i));
        }
        break;
      }
      sent = true;
      long now = node.now();
      for (Proposal proposal : batch) {
        proposal.queued = false;
        proposal.sentInTerm = state.term;
        proposal.sentAt = now;
        proposal.bytesInFlight = proposal.data.size() + ENTRY_OVERHEAD_BYTES;
        bytesInFlight += proposal.bytesInFlight;
        if (proposal.sends() > 0) {
          node.recorder().event(NodeRecorder.Event.PROPOSAL_RETRIED);
        }
        proposal.sent();
      }
      holdWindow();
      window.pass();
    }
    if (blocked || queue.isEmpty()) {
      window.pass();
    }
    return sent || !blocked;
  }

  private void holdWindow() {
    window.hold(stuck ? 0 : bytesInFlight);
  }

  /** Chooses the link whose window applies: the one to the leader, or to a follower of a quorum. */
  private void chooseLink(long now) {
    if (state.leader == 0) {
      window.leave();
      return;
    }
    if (!state.isLeader()) {
      via = state.leader;
    } else if (via == state.leader || state.raft.match(via) < state.commitIndex) {
      // A follower that is slow or down must not limit the groups that commit without it.
      via = state.leader;
      for (MemberId voter : route.voters()) {
        if (voter.value() != state.leader && state.raft.match(voter.value()) >= state.commitIndex) {
          via = voter.value();
        }
      }
    }
    MemberId host = node.settings().addressing().hostOf(MemberId.of(via));
    window.use(host, now, throttle.period(), throttle.minWindowBytes());
  }

  // A group that waits for its state machine or commits nothing would otherwise hold the window
  // against the others. Its own throttle still limits it.
  private void tickWindow(long now) {
    if (bytesInFlight == 0 || hasCommitted) {
      progressAt = now;
    }
    hasCommitted = false;
    stuck =
        state.dispatchedIndex < state.commitIndex
            || now - progressAt > node.settings().requestTimeout().toNanos() / 2;
    chooseLink(now);
    holdWindow();
    window.pass();
  }

  private List<Proposal> nextBatch() {
    List<Proposal> batch = new ArrayList<>();
    long floor = floor();
    long bytes = 0;
    long capacity = throttle.capacity(state.committedCount(), pending.size() - queue.size());
    long capacityBytes = throttle.windowBytes() - bytesInFlight;
    // The leader passes on a batch only once it has all of it. So one that filled the window would
    // leave each link idle while it crosses the other.
    long batchBytes = Math.min(node.settings().batchBytes(), throttle.windowBytes() / 4);
    long allowance = window.allowance();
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
          (allowance == 0 && next.sends() == 0)
              || delivery.isFull(
                  Math.min(capacity - batch.size(), capacityBytes - bytes), next.sequence - floor);
      if (throttled) {
        break;
      }
      encode(next, floor);
      bytes += next.data.size() + ENTRY_OVERHEAD_BYTES;
      if (!batch.isEmpty() && (next.change != null || bytes > Math.min(batchBytes, allowance))) {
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
                  proposal.issuedAt,
                  proposal.retained > 0 ? proposal.retained : node.settings().retainedRequestIds(),
                  proposal.requestId,
                  proposal.requestId.isEmpty()
                      ? 0
                      : node.limit("request id millis", SessionBudget.REQUEST_ID_MILLIS),
                  proposal.caller,
                  proposal.data));
    }
  }

  private StepResult propose(List<Proposal> batch) {
    Proposal first = batch.get(0);
    if (first.change == null) {
      List<ByteString> data = new ArrayList<>(batch.size());
      batch.forEach(proposal -> data.add(proposal.data));
      return state.raft.propose(clusterMode.join(data));
    }
    proposing = first;
    try {
      return state.raft.proposeConfChange(first.change);
    } finally {
      proposing = null;
    }
  }

  /** Fails the configuration change that is being proposed, if it is this node's. */
  public void refused(RaftEvent.ConfChangeRefusal reason) {
    if (proposing != null) {
      proposing.failAttempt(
          RequestException.Reason.REJECTED, "the leader refused the change: " + reason);
    }
  }

  /** Allows another attempt after Raft has dropped a batch. */
  public void unblock() {
    blocked = false;
  }

  public void leaderChanged() {
    blocked = false;
    probe = null;
    // Within a term, this member has only lost contact with the leader for a while.
    sendAgain(proposal -> proposal.sentInTerm != state.term && maySend(proposal));
    chooseLink(node.now());
  }

  /** Notes the leader's response to a check. */
  public void checked(ProposalCheck response) {
    if (probe == null && response.getTerm() == state.term) {
      probe = response;
      checkProbe();
    }
  }

  private void checkProbe() {
    // A snapshot may have hidden the entries.
    if (probe != null && state.dispatchedIndex >= probe.getLastIndex() && searches == 0) {
      long sentAt = probe.getSentNanos();
      probe = null;
      int lost = sendAgain(proposal -> proposal.sentAt - sentAt < 0);
      if (lost > 0) {
        node.probe("PROPOSAL_LOST_ON_LINK", true);
        route.lost(lost);
      }
    }
  }

  // The leader has its own commands in its log.
  private void probeIfLate(long now) {
    long interval = node.electionNanos() / 3;
    if (bytesInFlight > 0
        && !state.isLeader()
        && state.leader != 0
        && delivery.maySend(1)
        && now - probedAt >= interval
        && all().anyMatch(each -> each.bytesInFlight > 0 && now - each.sentAt >= interval)) {
      probedAt = now;
      route.check(ProposalCheck.newBuilder().setSentNanos(now).build());
    }
  }

  public void tick() {
    blocked = false;
    long now = node.now();
    throttle.tick();
    tickWindow(now);
    shedLoad(now);
    if (!held.isEmpty()) {
      int version = route.minVersion();
      held.removeIf(one -> release(one, version, now));
      heldBytes = held.stream().mapToLong(Held::bytes).sum();
    }
    for (Proposal proposal : pending.values()) {
      if (!proposal.isAwaited()) {
        pending.remove(proposal.sequence);
        retire(proposal);
      }
    }
    // Without a leader, nothing else takes a retired proposal from the queue. It would fill the
    // heap, and a retry would queue it a second time.
    queue.removeIf(proposal -> pending.get(proposal.sequence) == null);
    checkProbe();
    probeIfLate(now);
  }

  /** Starts or refuses a held command, and returns false if it has to wait further. */
  private boolean release(Held one, int version, long now) {
    Proposal proposal = one.proposal();
    if (proposal.isAwaited() && proposal.applicationVersion <= version) {
      start(proposal, one.command());
      return true;
    } else if (version >= 0 && now - one.deadline() >= 0) {
      proposal.failAttempt(
          RequestException.Reason.REJECTED,
          "the command's application version: %d (expected: at most %d, the lowest that a member has published)"
              .formatted(proposal.applicationVersion, version));
    }
    return !proposal.isAwaited();
  }

  // A command that is sent after half of its timeout would only time out, with an indeterminate
  // outcome. Once the rate is known, a command that would wait that long is refused on its arrival.
  private void shedLoad(long now) {
    spareBytes = Long.MAX_VALUE;
    if (!throttled || state.leader == 0) {
      throttledSince = now;
      return;
    }
    throttled = false;
    long half = node.settings().requestTimeout().toNanos() / 2;
    if (now - throttledSince >= throttle.period()) {
      spareBytes = throttle.bytesWithin(half);
    }
    for (Proposal proposal : queue) {
      Request<Object> request = proposal.request();
      if (proposal.sends() == 0 && request != null && request.deadline() - now < half) {
        refuse(request);
      } else if (request != null) {
        spareBytes -= proposal.data.size();
      }
    }
  }

  /** Fails the queued proposals that were never sent, so that their failure is definite. */
  public void refuseUnsent(RequestException cause) {
    for (Proposal proposal : queue) {
      if (proposal.sends() == 0) {
        proposal.failAttempt(cause.reason(), String.valueOf(cause.getMessage()));
      }
    }
  }

  private void refuse(Request<Object> request) {
    warnings.warn(log, "{}: refusing commands: {}", node, OVERLOADED);
    request.fail(RequestException.Reason.OVERLOADED, OVERLOADED, null);
  }

  /** Queues the proposals of a forwarded batch again, which the transport did not accept. */
  public void dropped(Message message) {
    Set<Long> sequences = new HashSet<>();
    for (Entry entry : message.getEntriesList()) {
      if (entry.getType() != EntryType.EntryNormal) {
        sequences.add(sequenceOfChange(entry));
      } else if (!clusterMode.hasTime() || !Timestamps.isAlone(entry.getData())) {
        // Decoding a lone timestamp would fail, and stop the replica. A leader forwards one if it
        // is deposed while it resets the time.
        clusterMode
            .commands(entry)
            .forEach(command -> sequences.add(clusterMode.sequence(command, session)));
      }
    }
    sendAgain(proposal -> sequences.contains(proposal.sequence));
    blocked = true;
  }

  /**
   * Queues some of the proposals that are in flight; a dormant one is sent with its next attempt.
   *
   * @return the size of the largest one, or 0 if there is none
   */
  private int sendAgain(Predicate<Proposal> isLost) {
    int largest = 0;
    for (Proposal proposal : all().filter(each -> each.bytesInFlight > 0).filter(isLost).toList()) {
      largest = Math.max(largest, land(proposal));
      proposal.queued = true;
    }
    queue.clear();
    pending.values().stream().filter(proposal -> proposal.queued).forEach(queue::add);
    return largest;
  }

  private Stream<Proposal> all() {
    return Stream.concat(pending.values().stream(), dormant.values().stream());
  }

  /** Notes that a proposal is no longer in flight, and returns the bytes that this frees. */
  private int land(Proposal proposal) {
    int bytes = proposal.bytesInFlight;
    proposal.bytesInFlight = 0;
    bytesInFlight -= bytes;
    return bytes;
  }

  /**
   * Removes and returns the local proposal of a committed command, given its share of the entry.
   */
  public @Nullable Proposal committed(SessionCommand command, int bytes) {
    if (pending.isEmpty() && dormant.isEmpty()) {
      return null;
    }
    Proposal proposal = take(clusterMode.sequence(command, session));
    if (command.session() == session) {
      committedSequence = Math.max(committedSequence, command.sequence());
      committedFloor = Math.max(committedFloor, command.floor());
      skipBelowFloor(pending);
      skipBelowFloor(dormant);
    }
    if (proposal != null) {
      throttle.committed(bytes);
      window.committed(bytes);
      hasCommitted = true;
      proposal.committed();
    }
    return proposal;
  }

  private void skipBelowFloor(SequenceMap<Proposal> proposals) {
    Proposal next = proposals.higher(0);
    for (; next != null && next.sequence < committedFloor; next = proposals.higher(next.sequence)) {
      if (next.unsearched == 0) {
        node.probe("PROPOSAL_BELOW_FLOOR", true);
        take(next.sequence);
        next.skip();
      }
    }
  }

  /** Removes and returns the local proposal of a committed configuration change. */
  public @Nullable Proposal committedChange(Entry entry) {
    return take(sequenceOfChange(entry));
  }

  private @Nullable Proposal take(long sequence) {
    Proposal proposal = pending.remove(sequence);
    if (proposal == null) {
      proposal = dormant.remove(sequence);
    }
    if (proposal != null) {
      land(proposal);
      proposal.queued = false;
      proposal.data = ByteString.EMPTY;
    }
    return proposal;
  }

  /**
   * Notes that a snapshot replaces entries, and has its sessions searched for their outcomes.
   *
   * @param search resolves the proposals that the sessions know, and then calls back on the Raft
   *     thread
   */
  public void skipEntries(BiConsumer<List<? extends LocalCommand>, Runnable> search) {
    List<Proposal> sent = dormant.values();
    pending.values().stream().filter(proposal -> proposal.sends() > 0).forEach(sent::add);
    if (sent.isEmpty()) {
      return;
    }
    searches++;
    sent.forEach(proposal -> proposal.unsearched++);
    search.accept(sent, () -> searched(sent));
  }

  private void searched(List<Proposal> sent) {
    searches--;
    for (Proposal proposal : sent) {
      proposal.unsearched--;
      if (proposal.isResolved()) {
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

  /** Fails the proposals that an earlier leader has not committed, if they cannot be sent again. */
  public void reachedTerm(long term) {
    pending.values().forEach(proposal -> failIfSentBefore(proposal, term));
  }

  private void failIfSentBefore(Proposal proposal, long term) {
    if (!maySend(proposal) && !proposal.queued && proposal.sentInTerm < term) {
      proposal.failAttempt(RequestException.Reason.LEADER_CHANGED, "the leader has changed");
    }
  }

  /** Returns whether another member's proposal is one that all members can apply. */
  public boolean isValid(Message forwarded) {
    return forwarded.getEntriesList().stream()
        .allMatch(entry -> clusterMode.isValid(entry, node.settings().maxCommandBytes()));
  }
}
