// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.replica;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftEvent;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.ReadConsistency;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.SessionCommand;
import io.raftwire.raft.node.internal.host.HostResources;
import io.raftwire.raft.node.internal.host.RaftWorker;
import io.raftwire.raft.node.internal.host.Ticker;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import io.raftwire.raft.node.internal.startup.ClusterMode;
import io.raftwire.raft.node.internal.startup.MemberChanges;
import io.raftwire.raft.node.internal.support.ClusterViews;
import io.raftwire.raft.node.internal.support.HostMode;
import io.raftwire.raft.node.internal.support.MemoryBudget;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.Request;
import io.raftwire.raft.node.internal.support.Submission;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.wal.GroupLog;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Sinks;

/**
 * Drives the Raft algorithm on the Raft thread: feeds it ticks, messages and requests, and after
 * each burst distributes its {@link Ready} to the transport, the log and the applier. It waits for
 * none of them; their results return as tasks.
 */
final class ReadyLoop {

  private static final Logger log = LoggerFactory.getLogger(ReadyLoop.class);

  // The heap of an entry on its way to the applier, besides its data.
  private static final int ENTRY_OVERHEAD_BYTES = 200;

  private final RaftState state;
  private final Peers peers;
  private final Proposals proposals;
  private final Divergence divergence;
  private final Reads reads;
  private final LogReads logReads;
  private final SnapshotManager snapshots;
  private final Leadership leadership;
  private final Reconfiguration reconfiguration;
  private final Quiescence quiescence;
  private final Readiness readiness;

  private final NodeContext node;
  private final HostResources host;
  private final RaftWorker worker;
  private final ClusterMode clusterMode;
  private final Applier<?, ?> applier;

  private final GroupLog storage;
  private final Consumer<Throwable> onFailure;
  private final Executor raftThread;
  // Called before a request can complete that implies a new leader or new members.
  private final Consumer<NodeStatus> onStatus;
  private final LogAppender appender;
  private final Lease lease;
  private final ElectionPacer elections;
  private final CatchUp catchUp;
  private final NonBlockingLog raftLog;
  private final MemoryBudget.Share applying;
  // The binding's demand is unbounded.
  private final Sinks.Many<Message> outbound =
      Sinks.unsafe().many().unicast().onBackpressureError();
  private boolean dispatching = true;
  private int ticksSinceRemoval;
  // For how many more ticks this member tries to be the first leader.
  private int foundingTicks;

  ReadyLoop(
      NodeContext node,
      HostResources host,
      ReplicaParts parts,
      Executor raftThread,
      Consumer<NodeStatus> onStatus,
      BooleanSupplier hasTimedRequests,
      Ticker.Target ticks) {
    this.node = node;
    this.host = host;
    this.worker = host.worker(node.group());
    this.clusterMode = parts.clusterMode();
    this.applier = parts.applier();
    this.peers = new Peers(node, host.monitor, parts.transport(), parts.known());
    this.storage = parts.recovered().log();
    this.onFailure = parts.onFailure();
    this.raftThread = raftThread;
    this.onStatus = onStatus;
    SnapshotMetadata snapshot = storage.snapshot().orElseThrow().getMetadata();
    raftLog = new NonBlockingLog(node, host.logReader, storage, raftThread, onFailure);
    state =
        new RaftState(new RawNode(raftConfig(snapshot.getIndex())), storage.hardState(), snapshot);
    appender = new LogAppender(node, host.log(), host.unwritten, storage, raftThread);
    applying = host.applying.share();
    catchUp = new CatchUp(node, host.logReader, state, peers, storage, raftThread, onFailure);
    state.raft.paceBacklogs(catchUp);
    lease = new Lease(node, clusterMode.promiseNanos(node.settings()), state, parts.restarted());
    elections = new ElectionPacer(node, state);
    proposals = new Proposals(node, clusterMode, state, applier::appliedIndex);
    divergence = new Divergence(node, state, storage::lastIndex, clusterMode.hasExtensions());
    reads = new Reads(node, state, lease, divergence, applier::appliedIndex);
    logReads = new LogReads(node, storage, onFailure);
    SnapshotReplicator sender =
        new SnapshotReplicator(
            node,
            clusterMode,
            peers,
            parts.binding(),
            host.snapshotsSent,
            onFailure,
            state,
            parts.recovered().snapshots(),
            () -> raftThread.execute(this::serveSnapshots));
    snapshots =
        new SnapshotManager(
            node,
            clusterMode,
            host,
            parts.recovered(),
            peers,
            applier,
            sender,
            state,
            appender,
            raftThread);
    leadership =
        new Leadership(
            node,
            clusterMode.priorities(),
            host.monitor,
            host::isStopping,
            state,
            peers,
            appender,
            raftLog,
            applier,
            sender);
    reconfiguration = new Reconfiguration(node, state, peers, leadership, sender, parts.dial());
    readiness =
        new Readiness(node, state, peers, host.monitor, divergence, clusterMode.hasExtensions());
    quiescence =
        new Quiescence(node, host.monitor, state, peers, new Sleeper(hasTimedRequests, ticks));
    peers.update(parts.recovered().members(), snapshot.getIndex());
    peers.ban(peers.members().removed());
    node.recorder().logOpened(host.log().directory().log()::bytes, node.settings().maxLogBytes());
    parts.binding().send(outbound.asFlux()).subscribe(null, onFailure);
    begin(parts.founders(), parts.restarted());
  }

  private RaftConfig raftConfig(long applied) {
    return RaftConfig.builder(node.id().value(), raftLog, bound -> node.random().nextInt(bound))
        .applied(applied)
        .electionTicks(node.electionTicks())
        .asyncStorageWrites(true)
        .maxMessageBytes(node.settings().batchBytes())
        .maxApplyingBytes(Math.min(node.settings().groupBytes(), 1 << 20))
        .maxUncommittedBytes(node.settings().groupBytes())
        .maxInflightBytes(Math.max(node.settings().batchBytes(), node.settings().groupBytes() / 2))
        .stepDownOnRemoval(true)
        .commitByPreVote(clusterMode.hasExtensions())
        .piggyback(node.hostMode().uses(HostMode.Mechanism.PIGGYBACK))
        .mayLead(node.priority() > 0)
        .listener(this::onEvent)
        .build();
  }

  /** Starts to take part, as an initial member of a new cluster if the log is empty. */
  private void begin(List<Member> founders, boolean restarted) {
    if (storage.lastIndex() == 0 && !founders.isEmpty()) {
      state.raft.bootstrap(MemberChanges.initial(clusterMode.memberFormat(), founders));
    }
    if (node.hostMode().uses(HostMode.Mechanism.FIRST_LEADER_BY_GROUP)) {
      // The initial members take turns by group id; the others wait for their election timeout.
      if (!restarted
          && !founders.isEmpty()
          && founders.get((int) (node.group() % founders.size())).id().equals(node.id())) {
        foundingTicks = 2 * node.electionTicks();
      }
      return;
    }
    // Campaign early (etcd's initial-election-tick-advance), unless a lease may be in effect.
    for (int ticks = 1; ticks < node.electionTicks() && !lease.isInherited(); ticks++) {
      state.raft.tick();
    }
  }

  /** Advances the timers, and then expires requests, unless the replica falls asleep instead. */
  void tick(Requests requests) {
    if (!NodeRecorder.NONE.equals(node.recorder())) {
      node.recorder().followerLag(state.isLeader() ? maxLag() : 0);
      node.recorder().cluster(node.id(), () -> ClusterViews.toStatus(view()));
    }
    if (!quiescence.tick()) {
      return;
    }
    if (!elections.isPaused()) {
      state.raft.tick();
    }
    process();
    leadership.tick();
    reconfiguration.tick();
    campaignEarly();
    proposals.tick();
    reads.tick();
    applier.purgeReads();
    snapshots.serve();
    appender.tick();
    // The others may still need this member's responses to learn of the removal.
    if (peers.isBanned(node.id()) && ++ticksSinceRemoval > node.electionTicks()) {
      onFailure.accept(new MemberRemovedException(node.id()));
    }
    requests.expire(state.leader != 0, state.commitIndex - applier.appliedIndex());
  }

  private long maxLag() {
    return state.raft.status().progress().values().stream().mapToLong(this::lag).max().orElse(0);
  }

  private long lag(PeerProgress member) {
    return Math.max(0, state.commitIndex - member.match());
  }

  private void campaignEarly() {
    if (foundingTicks > 0 && state.term == 1) {
      foundingTicks--;
      state.raft.campaign();
    } else if (state.role == RaftRole.FOLLOWER
        && state.leader == 0
        && state.dispatchedIndex >= state.commitIndex
        && peers.voters().equals(List.of(node.id()))) {
      state.raft.campaign();
    }
  }

  /** Processes a message from a peer, or drops it, which Raft tolerates. */
  void step(Message message) {
    if (!quiescence.admit(message)) {
      return;
    }
    long now = node.now();
    // A forwarded message does not show that its sender can reach this member.
    if (!mayBeForwarded(message)) {
      peers.contact(message.getFrom(), now);
    }
    readiness.received(message, now);
    if (message.getType() == MessageType.MsgVoteResp) {
      elections.voteReceived(message);
    }
    boolean accepted =
        lease.admit(message, now)
            && switch (message.getType()) {
              case MsgApp -> admitEntries(message, !appender.isFull());
              case MsgSnap -> snapshots.isUsable(message);
              case MsgProp -> admitEntries(message, mayAppend()) && proposals.isValid(message);
              case MsgTimeoutNow -> !host.isStopping();
              case MsgPreVoteResp -> message.getReject() || !leadership.hasYielded();
              default -> true;
            };
    if (accepted) {
      divergence.check(message, state.raft.step(message));
    }
  }

  static boolean mayBeForwarded(Message message) {
    return switch (message.getType()) {
      case MsgProp, MsgReadIndex, MsgTransferLeader -> true;
      default -> false;
    };
  }

  private boolean admitEntries(Message message, boolean hasMemory) {
    if (!hasMemory && message.getEntriesCount() > 0) {
      host.appendDropped(node);
    }
    return hasMemory;
  }

  /** Handles an outgoing message that the transport did not accept. */
  void dropped(Message message) {
    if (message.getType() == MessageType.MsgProp) {
      proposals.dropped(message);
    } else {
      state.raft.reportUnreachable(message.getTo());
    }
  }

  private void onEvent(RaftEvent event) {
    if (event instanceof RaftEvent.ConfChangeRefused refused) {
      proposals.refused(refused.reason());
    } else if (event instanceof RaftEvent.VoteDecided vote) {
      leadership.voted(vote);
    } else if (event instanceof RaftEvent.CampaignStarted) {
      leadership.campaignStarted();
    } else if (event instanceof RaftEvent.InvalidMessage invalid
        && invalid.type() != MessageType.MsgHeartbeat) {
      host.remoteLines.warn(
          log,
          "{}: ignoring {} from {}: {}",
          node,
          invalid.type(),
          MemberId.of(invalid.from()),
          invalid.detail());
    }
    log.debug("{}: {}", node, event);
  }

  /** Does all pending work; called after each burst of tasks. */
  void afterBurst() {
    process();
    do {
      if (mayAppend() && !collectsProposals()) {
        proposals.send();
      }
      reads.send();
    } while (process());
    logReads.serve(state.dispatchedIndex);
    node.recorder().pending(proposals.size());
  }

  // On an overloaded host, one round per proposal would cost more than waiting for the round that
  // is in progress. With many groups, each has too few proposals to find others in its burst.
  private boolean collectsProposals() {
    return worker.isOverloaded()
        && state.isLeader()
        && node.hostMode().uses(HostMode.Mechanism.GROUP_COMMIT)
        && proposals.canWaitForCommit();
  }

  // A single leader's unwritten entries are bounded by its uncommitted ones.
  private boolean mayAppend() {
    return !node.hostMode().uses(HostMode.Mechanism.LEADER_PACING)
        || !state.isLeader()
        || !appender.isFull();
  }

  private boolean hasReady() {
    state.raft.limitApplying(host.applyAllowance(applying.held()));
    return state.raft.hasReady();
  }

  private boolean process() {
    boolean any = false;
    while (hasReady()) {
      process(state.raft.ready());
      any = true;
    }
    catchUp.flushed();
    raftLog.flushed();
    return any;
  }

  private void process(Ready ready) {
    long term = state.term;
    long leader = state.leader;
    state.update(ready);
    if (state.leader != leader || state.term != term) {
      if (state.leader != 0) {
        log.atLevel(node.routine())
            .log("{}: the leader is {} in term {}", node, MemberId.of(state.leader), state.term);
        node.recorder().leaderChanged();
        elections.leaderElected();
      }
      readiness.leaderChanged();
      onStatus.accept(status());
      proposals.leaderChanged();
      reads.retry();
      leadership.leaderChanged();
    }
    ready.readStates().forEach(reads::confirmed);
    List<Message> held = new ArrayList<>();
    for (Message message : ready.messages()) {
      if (message.getTo() == RawNode.LOCAL_APPEND_THREAD) {
        append(message);
      } else if (message.getTo() == RawNode.LOCAL_APPLY_THREAD) {
        dispatch(message);
      } else if (message.getType() == MessageType.MsgVote) {
        // The others' votes alone can elect a candidate. If it then forgot its term in a crash,
        // they would elect it again, and it would write other entries with the same index and term.
        held.add(message);
      } else {
        send(message);
      }
    }
    // The vote requests are queued last, because they must wait for this Ready's own write.
    held.forEach(message -> appender.afterWrites(() -> send(message)));
  }

  private void append(Message message) {
    Runnable onVoteWritten =
        appender.isNewVote(message) ? elections.writingVote(message.getTerm()) : () -> {};
    appender.append(
        message,
        () -> {
          onVoteWritten.run();
          appended(message);
        });
  }

  private void send(Message message) {
    if (message.getType() == MessageType.MsgSnap) {
      snapshots.send(message);
      return;
    }
    if (message.getType() == MessageType.MsgHeartbeatResp && leadership.isDiskHung()) {
      // A leader whose quorum depends on this member cannot commit, and must step down.
      return;
    }
    if (message.getType() == MessageType.MsgTimeoutNow) {
      lease.revoke();
    }
    outbound.tryEmitNext(readiness.report(quiescence.mark(message)));
  }

  private void appended(Message append) {
    if (append.hasSnapshot()) {
      Snapshot snapshot = append.getSnapshot();
      state.dispatchedIndex = snapshot.getMetadata().getIndex();
      reachTerm(snapshot.getMetadata().getTerm());
      peers.update(clusterMode.memberFormat().read(snapshot), state.dispatchedIndex);
      peers.ban(peers.members().removed());
      onStatus.accept(status());
      Runnable findOutcomes =
          proposals.skipEntries(
              (sent, onDone) -> applier.findOutcomes(sent, () -> raftThread.execute(onDone)));
      snapshots.install(
          snapshot,
          () -> {
            reads.applied();
            findOutcomes.run();
          });
    }
    for (Message response : append.getResponsesList()) {
      if (response.getTo() == node.id().value()) {
        state.raft.stepLocal(response);
      } else {
        send(response);
      }
    }
  }

  /** Passes committed entries to the applier. Configuration changes take effect here already. */
  private void dispatch(Message apply) {
    if (!dispatching) {
      return;
    }
    List<Applier.Item> items = new ArrayList<>(apply.getEntriesCount());
    long bytes = 0;
    boolean hasChange = false;
    for (Entry entry : apply.getEntriesList()) {
      reachTerm(entry.getTerm());
      state.dispatchedIndex = entry.getIndex();
      bytes += entry.getSerializedSize();
      if (entry.getType() != EntryType.EntryNormal) {
        items.add(change(entry));
        hasChange = true;
      } else if (entry.getData().isEmpty()) {
        items.add(new Applier.RaftEntry(entry, peers.members(), () -> {}));
      } else {
        SessionCommand envelope = clusterMode.envelope(entry);
        items.add(new Applier.Command(entry, envelope, proposals.committed(entry, envelope)));
      }
    }
    boolean changed = hasChange;
    if (changed) {
      onStatus.accept(status());
    }
    long heap = host.applyCharge(bytes + (long) ENTRY_OVERHEAD_BYTES * items.size());
    applying.add(heap);
    applier.apply(
        items, finished -> raftThread.execute(() -> applied(apply, heap, finished, changed)));
    peers.reached(state.dispatchedIndex);
    snapshots.dispatched(bytes);
  }

  private void reachTerm(long term) {
    if (term != state.dispatchedTerm) {
      state.dispatchedTerm = term;
      proposals.reachedTerm(term);
    }
  }

  private Applier.Item change(Entry entry) {
    Submission request = proposals.committedChange(entry);
    ConfChange change;
    Members next;
    try {
      change = MemberChanges.decode(entry);
      next = MemberChanges.apply(clusterMode.memberFormat(), change, peers.members());
    } catch (RuntimeException refusal) {
      host.remoteLines.info(
          log,
          "{}: refused the configuration change at index {}: {}",
          node,
          entry.getIndex(),
          refusal.getMessage());
      return new Applier.RaftEntry(
          entry, peers.members(), request == null ? () -> {} : () -> request.fail(refusal));
    }
    state.raft.applyConfChange(ConfChanges.toV2(change));
    peers.update(next, entry.getIndex());
    // Term 1 only adds the initial members, one by one.
    if (entry.getTerm() > 1) {
      log.atLevel(node.routine())
          .log(
              "{}: as of index {}, the voters are {} and the learners {}",
              node,
              entry.getIndex(),
              next.voters(),
              next.learners());
    }
    lease.reset();
    node.recorder().event(NodeRecorder.Event.MEMBERS_CHANGED);
    // If a crash lost the commit index, this member would wait for the vote of one it made stop.
    appender.syncCommit(entry.getIndex(), () -> peers.ban(next.removed()));
    return new Applier.RaftEntry(
        entry, next, request == null ? () -> {} : () -> request.complete(entry.getIndex()));
  }

  private void applied(Message apply, long heap, boolean finished, boolean hasChange) {
    if (finished) {
      applying.release(heap);
      apply.getResponsesList().forEach(state.raft::stepLocal);
      state.appliedTerm = apply.getEntries(apply.getEntriesCount() - 1).getTerm();
      proposals.unblock();
      if (hasChange) {
        campaignEarly();
      }
    }
    reads.applied();
  }

  // ---- the operations of the mailbox

  void propose(Request<Object> request, Submission submission, ByteString command) {
    proposals.add(request, submission, command);
  }

  void propose(Request<Object> request, ConfChange change) {
    proposals.add(request, change);
  }

  <T> void read(
      Request<T> request, ReadConsistency consistency, Supplier<? extends @Nullable T> query) {
    reads.add(request, consistency, index -> applier.read(request, query));
  }

  void readIndex(Request<Long> request) {
    reads.add(request, ReadConsistency.LINEARIZABLE, request::complete);
  }

  void awaitApplied(Request<Void> request, long index) {
    if (index > state.commitIndex
        && !state.isLeader()
        && node.hostMode().uses(HostMode.Mechanism.PIGGYBACK)) {
      reads.requestCommitIndex();
    }
    reads.awaitApplied(request, index, applied -> request.complete(null));
  }

  void readLog(Request<List<Entry>> request, long from, long maxBytes) {
    logReads.add(request, from, maxBytes);
  }

  void findResult(Request<OutcomeRecord> request, OutcomeRecord wanted) {
    applier.findResult(request, wanted.getRequestId(), wanted.getCommandCrc());
  }

  void snapshot(Request<SnapshotInfo> request, long index) {
    snapshots.request(request, index);
  }

  void snapshotSent(MemberId to, boolean received) {
    snapshots.sent(to.value(), received);
  }

  void shrinkLog() {
    snapshots.shrink();
  }

  private void serveSnapshots() {
    snapshots.serve();
  }

  void progress(Request<Map<MemberId, PeerProgress>> request) {
    Map<MemberId, PeerProgress> progress = new TreeMap<>();
    state.raft.status().progress().forEach((id, peer) -> progress.put(MemberId.of(id), peer));
    request.complete(progress);
  }

  void operate(Request<ControlResponse> call, Operation operation) {
    if (!state.isReadyToLead()) {
      call.complete(reconfiguration.redirect());
      return;
    }
    // A deposed leader must not decide from its outdated members.
    reads.add(
        call,
        ReadConsistency.LINEARIZABLE,
        index -> {
          if (!call.isDone()) {
            call.complete(reconfiguration.handle(operation));
          }
        });
  }

  void transferLeadership(Request<Void> request, MemberId to) {
    // The member may be unknown only because this one lags.
    boolean known = leadership.findObstacle(to) == null;
    reads.add(
        request,
        known ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE,
        index -> leadership.transfer(request, to));
  }

  void offerLeadership(MemberId to) {
    leadership.offer(to);
  }

  void resign(Runnable onDone) {
    leadership.resign(onDone);
  }

  void wake() {
    quiescence.wake();
  }

  void checkSleep(boolean sweep) {
    quiescence.check(sweep);
  }

  void whenAwake(Runnable action) {
    quiescence.whenAwake(action);
  }

  void reportUnreachable(MemberId id) {
    state.raft.reportUnreachable(id.value());
    if (id.value() == state.leader) {
      proposals.leaderUnreachable();
    }
  }

  /** From any thread. */
  boolean isBanned(MemberId id) {
    return peers.isBanned(id);
  }

  @Nullable PeerUrls leaderUrls() {
    if (state.leader == 0) {
      return null;
    }
    return state.isLeader() ? node.urls() : peers.urls(MemberId.of(state.leader));
  }

  List<PeerUrls> peerUrls() {
    return peers.urls();
  }

  void peerFound(MemberId id, PeerUrls urls, boolean mayAdd) {
    if (peers.found(id, urls, mayAdd)) {
      wake();
    }
  }

  List<Member> silentMembers() {
    // A follower receives messages only from its leader. The leader must be active, because a
    // learner never campaigns and so remembers one that is gone.
    if (state.leader != 0 && !state.isLeader() && peers.isActive(MemberId.of(state.leader))) {
      return List.of();
    }
    return peers.members().all().values().stream()
        .filter(member -> !peers.isActive(member.id()))
        .toList();
  }

  /** Returns the last index that was written to the log; from any thread. */
  long lastIndex() {
    return storage.lastIndex();
  }

  /** Returns what this member knows about all members. Only a quorum's leader knows their lag. */
  ClusterView view() {
    boolean leads = readiness.leadsQuorum();
    Map<Long, PeerProgress> progress = leads ? state.raft.status().progress() : Map.of();
    ClusterView.Builder view =
        ClusterView.newBuilder()
            .setLeader(leads ? node.id().value() : 0)
            .setTerm(state.term)
            .setCommitIndex(state.commitIndex);
    for (Member member : peers.members().all().values()) {
      long id = member.id().value();
      ClusterView.Row.Builder row =
          view.addMembersBuilder()
              .setId(id)
              .setVoter(member.voter())
              .setUrls(member.urls().toString());
      PeerProgress peer = progress.get(id);
      if (peer != null) {
        row.setLag(lag(peer));
      }
      Long silent = peers.silentNanos(member.id());
      if (id == node.id().value() || quiescence.reliesOn(id)) {
        row.setSilentNanos(0);
      } else if (silent != null) {
        row.setSilentNanos(silent);
      }
    }
    return view.build();
  }

  NodeStatus status() {
    long applied = applier.appliedIndex();
    boolean hasLeader = readiness.hasLeader();
    boolean named = clusterMode.hasExtensions() ? hasLeader : state.leader != 0;
    return new NodeStatus(
        state.role,
        named ? Optional.of(MemberId.of(state.leader)) : Optional.empty(),
        state.term,
        state.commitIndex,
        applied,
        readiness.update(hasLeader, applied, leadership.applyStalledTicks()) && named,
        state.isReadyToLead() && leadership.isEligible(),
        peers.members());
  }

  /**
   * Prepares a clean shutdown after the leadership was transferred, and calls back once or more.
   */
  void drain(Runnable onDone) {
    if (applier.isDurable() && clusterMode.hasExtensions()) {
      dispatching = false;
      snapshots.finalCheckpoint(onDone);
    } else {
      onDone.run();
    }
  }

  /** Writes the commit index; nothing is called afterwards. */
  void close() {
    appender.flush();
  }

  /** Gives up what the loop holds of its host, even after a failure. */
  void leaveHost() {
    quiescence.close();
    peers.close();
    appender.release();
    applying.close();
    snapshots.release();
    catchUp.release();
    raftLog.release();
  }

  /** The loop as {@link Quiescence} sees it. Whatever {@link #tick} advances must be idle. */
  private final class Sleeper implements Quiescence.Replica {

    private final BooleanSupplier hasTimedRequests;
    private final Ticker.Target ticks;

    Sleeper(BooleanSupplier hasTimedRequests, Ticker.Target ticks) {
      this.hasTimedRequests = hasTimedRequests;
      this.ticks = ticks;
    }

    @Override
    public boolean isIdle() {
      return !hasTimedRequests.getAsBoolean()
          && proposals.size() == 0
          && appender.isIdle()
          && raftLog.isIdle()
          && applier.progress() < 0
          && snapshots.isIdle()
          && leadership.isIdle()
          // Otherwise a follower could sleep on with a report that the leader has no quorum.
          && (!state.isLeader() || readiness.leadsQuorum())
          && !peers.members().removed().contains(node.id());
    }

    @Override
    public void send(Message message) {
      outbound.tryEmitNext(readiness.report(message));
    }

    @Override
    public void setAsleep(boolean asleep) {
      readiness.setAsleep(asleep);
      if (asleep) {
        host.ticker(node.group()).suspend(ticks);
      } else {
        host.ticker(node.group()).add(ticks);
        // The throttle needs a recent sample.
        proposals.tick();
      }
    }
  }
}
