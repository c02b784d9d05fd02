// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftEvent;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.StepResult;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.SessionCommand;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.config.Addressing;
import io.raftwire.raft.node.internal.config.NodeContext;
import io.raftwire.raft.node.internal.interop.ClusterMode;
import io.raftwire.raft.node.internal.leadership.ElectionPacer;
import io.raftwire.raft.node.internal.leadership.Health;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.log.CatchUp;
import io.raftwire.raft.node.internal.log.DeferredMessages;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.log.LogReads;
import io.raftwire.raft.node.internal.log.NonBlockingLog;
import io.raftwire.raft.node.internal.log.SpaceGuard;
import io.raftwire.raft.node.internal.membership.ClusterViews;
import io.raftwire.raft.node.internal.membership.MemberChanges;
import io.raftwire.raft.node.internal.membership.Reconfiguration;
import io.raftwire.raft.node.internal.proposal.ForwardedProposals;
import io.raftwire.raft.node.internal.proposal.Proposal;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.raft.Peers;
import io.raftwire.raft.node.internal.raft.RaftState;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.read.Reads;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.internal.runtime.RaftWorker;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import io.raftwire.raft.node.internal.snapshot.SnapshotReplicator;
import io.raftwire.raft.node.internal.time.Timekeeper;
import io.raftwire.raft.node.internal.time.Timestamps;
import io.raftwire.raft.node.internal.transport.ReplicaEndpoint;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.storage.wal.GroupLog;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the Raft algorithm on the Raft thread: feeds it ticks, messages and requests, and after
 * each burst distributes its {@link Ready} to the transport, the log and the applier. It waits for
 * none of them; their results return as tasks.
 */
final class ReadyLoop {

  private static final Logger log = LoggerFactory.getLogger(ReadyLoop.class);

  // The heap of a command or another entry on its way to the applier, besides its data.
  private static final int ENTRY_OVERHEAD_BYTES = 200;

  /**
   * A part of the replica that needs ticks. A group sleeps only if all of its parts are idle, so
   * none can be left with work that no tick would finish.
   */
  private record Periodic(Runnable tick, BooleanSupplier isIdle) {}

  private final List<Periodic> periodic;
  private final RaftState state;
  final Peers peers;
  final Proposals proposals;
  private final ForwardedProposals forwarded;
  private final Divergence divergence;
  final Reads reads;
  final LogReads logReads;
  final SnapshotManager snapshots;
  private final Health health;
  private final SpaceGuard space;
  private final Timekeeper timekeeper;
  final Leadership leadership;
  private final Reconfiguration reconfiguration;
  final Quiescence quiescence;
  private final LeaderContact contact;

  private final NodeContext node;
  private final HostMemory memory;
  private final LogWriter writer;
  private final RunningGroups groups;
  private final HostMonitor monitor;
  private final LogLimiter remoteLines;
  private final RaftWorker worker;
  private final ClusterMode clusterMode;
  final Applier<?, ?> applier;

  final GroupLog storage;
  private final Consumer<Throwable> onFailure;
  private final Executor raftThread;
  private final DeferredMessages deferred;
  // Called before a request can complete that implies a new leader or new members.
  private final Consumer<NodeStatus> onStatus;
  private final LogAppender appender;
  private final Lease lease;
  private final ElectionPacer elections;
  private final CatchUp catchUp;
  private final NonBlockingLog raftLog;
  private final MemoryBudget.Share applying;

  private volatile boolean refusesSnapshots;

  private boolean dispatching = true;
  private int ticksSinceRemoval;
  // For how many more ticks this member tries to be the first leader.
  private int foundingTicks;
  private @Nullable NodeStatus lastStatus;

  ReadyLoop(
      NodeContext node,
      RaftWorker worker,
      RunningGroups groups,
      ReplicaParts parts,
      Executor raftThread,
      Consumer<NodeStatus> onStatus,
      Requests requests,
      Ticker.Target ticks) {
    this.node = node;
    SharedParts shared = parts.shared();
    this.worker = worker;
    this.groups = groups;
    this.monitor = shared.monitor();
    this.memory = shared.memory();
    this.writer = shared.log();
    this.remoteLines = shared.remoteLines();
    this.clusterMode = parts.clusterMode();
    this.applier = parts.applier();
    this.peers = new Peers(node, parts.transport(), parts.endpoint(), parts.known());
    this.storage = parts.recovered().log();
    this.onFailure = parts.onFailure();
    this.raftThread = raftThread;
    this.onStatus = onStatus;
    SnapshotMetadata snapshot = storage.snapshot().orElseThrow().getMetadata();
    raftLog = new NonBlockingLog(node, shared.reader(), storage, raftThread, onFailure);
    state =
        new RaftState(new RawNode(raftConfig(snapshot.getIndex())), storage.hardState(), snapshot);
    appender = new LogAppender(writer, memory.unwritten(), storage, raftThread);
    applying = memory.applying().share();
    catchUp = new CatchUp(node, shared.reader(), state, peers, storage, raftThread, onFailure);
    state.raft.paceBacklogs(catchUp);
    long earlierPromise = parts.restarted() ? writer.directory().promiseNanos() : 0;
    deferred = new DeferredMessages(node, state, raftThread, isThrifty());
    lease = new Lease(node, clusterMode.promiseNanos(node.settings()), state, earlierPromise);
    elections = new ElectionPacer(node, state);
    timekeeper =
        new Timekeeper(node, state, peers, shared.clocks(), applier, clusterMode.hasTime());
    proposals =
        new Proposals(
            node,
            clusterMode,
            state,
            applier::appliedCount,
            this::minVersion,
            requests::maxBytes,
            shared.windows().share(() -> raftThread.execute(() -> {})),
            peers::voters,
            new ToLeader(),
            remoteLines);
    forwarded =
        new ForwardedProposals(memory.requests().share(), this::stepForwarded, this::sendOwn);
    divergence = new Divergence(node, state, applier, storage::lastIndex, clusterMode.isNative());
    reads = new Reads(node, state, lease, divergence, applier::appliedIndex);
    logReads = new LogReads(node, storage, onFailure);
    SnapshotReplicator sender =
        new SnapshotReplicator(
            node,
            clusterMode,
            peers,
            shared.snapshotsSent(),
            remoteLines,
            writer.volume(),
            state,
            parts.recovered().snapshots(),
            () -> raftThread.execute(this::serveSnapshots));
    health = new Health(node, state, new Observed(sender));
    space = new SpaceGuard(node, writer.volume(), memory, state);
    snapshots =
        new SnapshotManager(
            node,
            clusterMode,
            shared.snapshotsTaken(),
            remoteLines,
            writer.volume(),
            groups,
            parts.recovered(),
            peers,
            applier,
            sender,
            state,
            appender,
            raftThread,
            onFailure);
    contact = new LeaderContact(node, state, peers, monitor, divergence, clusterMode.isNative());
    leadership =
        new Leadership(
            node,
            clusterMode.isNative(),
            monitor,
            groups,
            writer,
            state,
            peers,
            health,
            contact,
            applier::appliedIndex);
    reconfiguration =
        new Reconfiguration(
            node,
            state,
            peers,
            leadership,
            sender::keepsFailing,
            contact::appliedIndex,
            parts.dial(),
            timekeeper::reset);
    quiescence =
        new Quiescence(node, clusterMode.isNative(), monitor, state, peers, new Sleeper(ticks));
    periodic = periodicParts(requests);
    peers.update(parts.recovered().members(), snapshot.getIndex());
    node.probe("JOINT_SNAPSHOT_RECOVERED", peers.members().isJoint());
    peers.ban(peers.members().removed());
    node.recorder().logOpened(writer.directory().log()::bytes, node.settings().maxLogBytes());
    if (writer.volume().isMeasured()) {
      node.recorder().volumeMeasured(writer.volume()::freeBytes, writer.volume()::requiredBytes);
    }

    begin(parts.founders(), parts.restarted());
  }

  private RaftConfig raftConfig(long applied) {
    RaftConfig.Builder config =
        RaftConfig.builder(node.id().value(), raftLog, bound -> node.random().nextInt(bound))
            .applied(applied)
            .electionTicks(node.electionTicks())
            .asyncStorageWrites(true)
            .maxMessageBytes(node.settings().batchBytes())
            .maxApplyingBytes(Math.min(node.settings().groupBytes(), 1 << 20))
            .maxUncommittedBytes(node.settings().groupBytes())
            .maxInflightBytes(
                Math.max(node.settings().batchBytes(), node.settings().groupBytes() / 2))
            .stepDownOnRemoval(true)
            .piggyback(clusterMode.isNative())
            .thrifty(isThrifty())
            .mayLead(node.priority() > 0)
            .listener(this::onEvent);
    return clusterMode.configure(config).build();
  }

  // The groups of a host share their messages and fsyncs already, and cannot afford a timer each.
  private boolean isThrifty() {
    return clusterMode.isNative() && !node.settings().piggyback();
  }

  /** Starts to take part, as an initial member of a new cluster if the log is empty. */
  private void begin(List<Member> founders, boolean restarted) {
    if (storage.lastIndex() == 0 && !founders.isEmpty()) {
      state.raft.bootstrap(MemberChanges.initial(clusterMode.memberFormat(), founders));
    }
    int advance = clusterMode.initialTicks(node.electionTicks());
    for (int tick = 0; tick < advance; tick++) {
      state.raft.tick();
    }
    // The initial members take turns by group id; the others wait for their election timeout.
    if (advance == 0
        && !restarted
        && node.priority() > 0
        && !founders.isEmpty()
        && founders.get(Math.floorMod(node.group(), founders.size())).id().equals(node.id())) {
      foundingTicks = 2 * node.electionTicks();
    }
  }

  private List<Periodic> periodicParts(Requests requests) {
    return List.of(
        new Periodic(this::tickRaft, raftLog::isIdle),
        new Periodic(health::tick, health::isHealthy),
        new Periodic(leadership::tick, leadership::isIdle),
        new Periodic(reconfiguration::tick, reconfiguration::isIdle),
        // Otherwise a follower could sleep on after a heartbeat that stated a lost quorum.
        new Periodic(this::campaignEarly, () -> !state.isLeader() || contact.leadsQuorum()),
        new Periodic(proposals::tick, proposals::isIdle),
        new Periodic(this::tickApplier, () -> applier.progress() < 0),
        new Periodic(this::tickSnapshots, snapshots::isIdle),
        new Periodic(appender::tick, appender::isIdle),
        new Periodic(this::tickRemoval, () -> !peers.members().removed().contains(node.id())),
        new Periodic(() -> tickRequests(requests), () -> !requests.hasTimed()));
  }

  /** Advances the timers, unless the replica falls asleep instead. */
  void tick() {
    if (!NodeRecorder.NONE.equals(node.recorder())) {
      node.recorder().followerLag(state.isLeader() ? maxLag() : 0);
      node.recorder().cluster(node.id(), () -> ClusterViews.toStatus(view()));
    }
    if (quiescence.tick()) {
      periodic.forEach(part -> part.tick().run());
    }
  }

  private void tickRaft() {
    if (!elections.isPaused()) {
      state.raft.tick();
    }
    process();
    storage.evict(state.raft.releasableIndex());
  }

  private void tickApplier() {
    applier.tick();
    applier.watches().tick(contact.hasLeader(), contact.isCaughtUp() && !health.isApplyDelayed());
  }

  private void tickSnapshots() {
    // The snapshots would fill the volume, since none is deleted before it has been restored.
    refusesSnapshots = health.isApplyDelayed() && snapshots.isInstalling();
    snapshots.serve();
  }

  // The others may still need this member's responses to learn of the removal.
  private void tickRemoval() {
    if (peers.isBanned(node.id()) && ++ticksSinceRemoval > node.electionTicks()) {
      onFailure.accept(new MemberRemovedException(node.id()));
    }
  }

  private void tickRequests(Requests requests) {
    reads.tick();
    requests.expire(state.leader != 0, state.commitIndex - applier.appliedIndex());
  }

  /** Returns whether the state machine could not restore a further snapshot. On any thread. */
  boolean refusesSnapshots() {
    return refusesSnapshots;
  }

  // The members of a replica that replays its log may have had other versions.
  private int minVersion() {
    return state.leader != 0 && contact.isCaughtUp() ? peers.members().minApplicationVersion() : -1;
  }

  private long maxLag() {
    Set<MemberId> members = peers.members().all().keySet();
    long max = members.size() > 1 ? -1 : 0;
    for (MemberId member : members) {
      max = member.value() == state.leader ? max : Math.max(max, lag(member));
    }
    return max;
  }

  /** Returns the number of committed entries that a member lacks, or -1 if that is unknown. */
  private long lag(MemberId member) {
    long match = state.raft.match(member.value());
    // A new leader starts at match index 0, although a member that is dead or is receiving a
    // snapshot may have nearly all entries.
    return match > 0 ? Math.max(0, state.commitIndex - match) : -1;
  }

  private void campaignEarly() {
    if (foundingTicks > 0 && state.term == 1) {
      foundingTicks--;
      state.raft.campaign();
    } else if (state.role == RaftRole.FOLLOWER
        && state.leader == 0
        && state.dispatchedIndex >= state.commitIndex
        && peers.allVoters().equals(List.of(node.id()))) {
      state.raft.campaign();
    }
  }

  /** Processes a message from a peer, or drops it, which Raft tolerates. */
  void step(Message message) {
    if (PeerMessages.isNotice(message)) {
      receive(message, PeerMessages.notice(message));
      return;
    }
    HeartbeatExtension extension = PeerMessages.extension(message);
    if (!quiescence.admit(message, extension)) {
      return;
    }
    MessageType type = message.getType();
    if (type == MessageType.MsgProp) {
      if (proposals.isValid(message)) {
        forward(message);
      }
      return;
    }
    long now = node.now();
    // A forwarded message does not show that its sender can reach this member.
    if (!ReplicaEndpoint.mayBeForwarded(message)) {
      peers.received(message, now);
    }
    contact.received(message, extension, now);
    if (type == MessageType.MsgVoteResp) {
      elections.voteReceived(message);
    } else if (type == MessageType.MsgAppResp) {
      deferred.progressed();
    }
    boolean accepted =
        lease.admit(message, extension, now)
            && switch (type) {
              case MsgApp -> admitEntries(message);
              case MsgSnap -> snapshots.isUsable(message);
              case MsgTimeoutNow -> !groups.isStopping();
              case MsgPreVoteResp ->
                  message.getReject()
                      ? message.getEntriesCount() == 0
                          || (!appender.isFull() && space.admit(message))
                      : !leadership.hasYielded();
              default -> true;
            };
    if (accepted) {
      divergence.check(message, state.raft.step(message));
    }
  }

  private void receive(Message message, Notice notice) {
    switch (notice.getKindCase()) {
      case QUIESCENCE ->
          quiescence.signalled(message.getFrom(), message.getTerm(), notice.getQuiescence());
      // The check must not overtake the proposals that wait, or they would count as lost.
      case PROPOSAL_CHECK -> forward(message);
      case PROPOSAL_CHECK_RESPONSE -> proposals.checked(notice.getProposalCheckResponse());
      case INVENTORY_REQUEST -> snapshots.sendInventory(message, notice.getInventoryRequest());
      case INVENTORY -> snapshots.inventoryReceived(message.getFrom(), notice.getInventory());
      default -> monitor.receive(MemberId.of(message.getFrom()), notice);
    }
  }

  private void forward(Message message) {
    if (!forwarded.offer(message)) {
      memory.appendDropped(node);
    }
  }

  /** Processes a forwarded proposal or a proposal check, or returns false if it has to wait. */
  private boolean stepForwarded(Message message) {
    if (PeerMessages.isNotice(message)) {
      respond(MemberId.of(message.getFrom()), PeerMessages.notice(message).getProposalCheck());
      return true;
    } else if (!mayAppend() || !timekeeper.prepare()) {
      return false;
    }
    StepResult result = space.admit(message) ? state.raft.step(message) : null;
    return result != StepResult.UNCOMMITTED_LIMIT && result != StepResult.LEADER_TRANSFER;
  }

  private void respond(MemberId follower, ProposalCheck check) {
    if (state.isLeader()) {
      ProposalCheck.Builder response =
          check.toBuilder().setTerm(state.term).setLastIndex(state.raft.lastIndex());
      peers.send(follower, state.term, Notice.newBuilder().setProposalCheckResponse(response));
    }
  }

  private boolean admitEntries(Message message) {
    boolean hasMemory = !appender.isFull();
    if (!hasMemory && message.getEntriesCount() > 0) {
      memory.appendDropped(node);
    }
    return hasMemory && space.admit(message);
  }

  /** Handles an outgoing message that the transport did not accept. */
  void dropped(Message message) {
    if (message.getType() == MessageType.MsgProp) {
      proposals.dropped(message);
    } else if (!PeerMessages.isNotice(message)) {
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
      remoteLines.warn(
          log,
          "{}: ignoring {} from {}: {}",
          node,
          invalid.type(),
          MemberId.of(invalid.from()),
          invalid.detail());
    }
    log.debug("{}: {}", node, event);
  }

  /**
   * Sends and processes what a burst of tasks has caused. Timeouts and clean-up wait for a tick.
   */
  void afterBurst() {
    process();
    // A ready member decides at most on its ticks. Any other should become ready without a delay.
    if (leadership.condition() != Condition.READY) {
      leadership.decide();
    }
    do {
      forwarded.send();
      reads.send();
    } while (process());
    logReads.serve(state.dispatchedIndex);
    node.recorder().pending(proposals.size());
  }

  private boolean sendOwn() {
    if (!mayAppend()) {
      return false;
    }
    // Followers without space would drop the entry, and nothing after it could be committed.
    if (!leadership.leaderRefuses()) {
      timekeeper.propose();
    }
    return (!proposals.hasQueued() || timekeeper.prepare()) && proposals.send();
  }

  private boolean mayAppend() {
    return !state.isLeader() || !appender.isFull();
  }

  private boolean hasReady() {
    state.raft.limitApplying(memory.applyAllowance(applying.held()));
    return state.raft.hasReady();
  }

  private boolean process() {
    boolean any = false;
    while (hasReady()) {
      process(state.raft.ready());
      any = true;
    }
    space.flushed();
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
      contact.leaderChanged();
      leadership.leaderChanged();
      onStatus.accept(status());
      proposals.leaderChanged();
      forwarded.clear();
      reads.retry();
      leadership.leaderPublished();
    }
    if (!ready.readStates().isEmpty()) {
      Wakeups.batch(() -> ready.readStates().forEach(reads::confirmed));
    }
    // The write takes longest, so it starts while the messages are encoded.
    if (ready.append() != null) {
      append(ready.append());
    }
    for (Message message : ready.messages()) {
      if (message.getType() != MessageType.MsgVote) {
        send(message);
      }
    }
    if (!ready.committedEntries().isEmpty()) {
      dispatch(ready.committedEntries());
      deferred.progressed();
    }
    requestVotes(ready.messages());
  }

  // The vote requests wait for their Ready's own write, because the others' votes alone can elect a
  // candidate. If it then forgot its term in a crash, they would elect it again, and it would write
  // other entries with the same index and term.
  private void requestVotes(List<Message> messages) {
    for (Message message : messages) {
      if (message.getType() == MessageType.MsgVote) {
        appender.afterWrites(() -> send(message));
      }
    }
  }

  private void append(Ready.Append append) {
    Runnable onVoteWritten =
        appender.isNewVote(append.hardState()) ? elections.writingVote(append.term()) : () -> {};
    appender.append(
        append,
        () -> {
          onVoteWritten.run();
          appended(append);
        });
  }

  private void send(Message message) {
    switch (message.getType()) {
      case MsgSnap -> snapshots.send(message);
      case MsgHeartbeat -> sendHeartbeat(message);
      case MsgHeartbeatResp -> {
        // A leader whose quorum depends on a disk that hangs cannot commit, and must step down.
        if (!health.isDiskHung()) {
          sendHeartbeat(message);
        }
      }
      case MsgPreVote -> {
        node.probe("PRE_VOTE_WITHHELD", lease.isPromised());
        // The election timer can expire during a promise that an earlier start has made.
        if (!lease.isPromised()) {
          peers.send(message);
        }
      }
      case MsgTimeoutNow -> {
        lease.revoke();
        peers.send(message);
      }
      default -> peers.send(message);
    }
  }

  /** Sends a heartbeat or its response, with the extension if the recipient understands that. */
  private void sendHeartbeat(Message message) {
    if (!clusterMode.isNative() || RawNode.isCommitNotice(message)) {
      peers.send(message);
      return;
    }
    HeartbeatExtension.Builder extension =
        HeartbeatExtension.newBuilder()
            .setQuiescent(quiescence.marks(message))
            .setAppliedIndex(applier.appliedIndex());
    Message heartbeat = message;
    if (message.getType() == MessageType.MsgHeartbeat) {
      contact.describe(message.getTo(), extension);
    } else if (extension.getQuiescent()) {
      heartbeat = message.toBuilder().setCommit(state.commitIndex).build();
    } else {
      lease.describe(message, extension.setLagging(!contact.isCaughtUp()));
    }
    peers.send(PeerMessages.extend(heartbeat, extension.build()));
  }

  private void appended(Ready.Append append) {
    Snapshot snapshot = append.snapshot();
    if (snapshot != null) {
      state.dispatchedIndex = snapshot.getMetadata().getIndex();
      reachTerm(snapshot.getMetadata().getTerm());
      peers.update(clusterMode.memberFormat().read(snapshot), state.dispatchedIndex);
      node.probe("JOINT_SNAPSHOT_INSTALLED", peers.members().isJoint());
      peers.ban(peers.members().removed());
      membersChanged();
      snapshots.install(snapshot, reads::applied);
      // The search precedes all later entries in the applier's queue. A second copy of a command
      // that the snapshot covers could otherwise be refused as expired, and count as never applied.
      proposals.skipEntries(
          (sent, onDone) -> applier.findOutcomes(sent, () -> raftThread.execute(onDone)));
    }
    for (Message response : append.responses()) {
      if (response.getTo() == node.id().value()) {
        state.raft.stepLocal(response);
      } else {
        send(response);
      }
    }
    state.raft.appended(append);
  }

  /** Passes committed entries to the applier. Configuration changes take effect here already. */
  private void dispatch(List<Entry> entries) {
    if (!dispatching) {
      return;
    }
    List<Applier.Item> items = new ArrayList<>(entries.size());
    long bytes = 0;
    int changes = 0;
    for (Entry entry : entries) {
      reachTerm(entry.getTerm());
      state.dispatchedIndex = entry.getIndex();
      bytes += entry.getSerializedSize();
      if (entry.getType() != EntryType.EntryNormal) {
        items.add(change(entry));
        changes++;
      } else if (entry.getData().isEmpty()) {
        items.add(new Applier.RaftEntry(entry, peers.members(), () -> {}));
      } else if (clusterMode.hasTime() && Timestamps.isAlone(entry.getData())) {
        items.add(new Applier.Deadline(entry));
      } else {
        addCommands(entry, items);
      }
    }
    boolean hasChange = changes > 0;
    if (hasChange) {
      membersChanged();
    }
    long heap = memory.applyCharge(bytes + (long) ENTRY_OVERHEAD_BYTES * items.size());
    applying.add(heap);
    Runnable onApplied = () -> applied(entries, heap, hasChange);
    applier.apply(items, all -> raftThread.execute(all ? onApplied : reads::applied));
    peers.reached(state.dispatchedIndex);
    snapshots.dispatched(items.size(), bytes);
  }

  private void addCommands(Entry entry, List<Applier.Item> items) {
    List<SessionCommand> commands = clusterMode.commands(entry);
    long timestamp = clusterMode.hasTime() ? Timestamps.read(entry.getData()) : 0;
    long position = Positions.of(entry.getIndex()) - commands.size();
    int bytes = entry.getData().size() / commands.size();
    for (SessionCommand command : commands) {
      Proposal local = proposals.committed(command, bytes);
      items.add(new Applier.Command(entry, ++position, timestamp, command, local));
    }
    state.dispatchedCommands(commands.size());
  }

  private void membersChanged() {
    leadership.decide();
    onStatus.accept(status());
  }

  private void reachTerm(long term) {
    if (term != state.dispatchedTerm) {
      state.dispatchedTerm = term;
      proposals.reachedTerm(term);
    }
  }

  private Applier.Item change(Entry entry) {
    Proposal proposal = proposals.committedChange(entry);
    Members next;
    try {
      next = MemberChanges.apply(clusterMode.memberFormat(), entry, peers.members());
    } catch (RuntimeException refusal) {
      remoteLines.info(
          log,
          "{}: refused the configuration change at index {}: {}",
          node,
          entry.getIndex(),
          refusal.getMessage());
      return new Applier.RaftEntry(
          entry,
          peers.members(),
          proposal == null ? () -> {} : () -> proposal.resolve(null, refusal));
    }
    state.raft.applyConfChange(ConfChanges.decode(entry));
    peers.update(next, entry.getIndex());
    // Term 1 only adds the initial members, one by one.
    if (entry.getTerm() > 1) {
      log.atLevel(node.routine())
          .log(
              "{}: as of index {}, the voters are {} and the learners {}{}",
              node,
              entry.getIndex(),
              next.voters(),
              next.learners(),
              next.isJoint() ? ", jointly with the voters " + next.outgoing() : "");
    }
    lease.reset();
    node.recorder().event(NodeRecorder.Event.MEMBERS_CHANGED);
    // If a crash lost the commit index, this member would wait for the vote of one it made stop.
    appender.syncCommit(entry.getIndex(), () -> peers.ban(next.removed()));
    return new Applier.RaftEntry(
        entry, next, proposal == null ? () -> {} : () -> proposal.resolve(entry.getIndex(), null));
  }

  private void applied(List<Entry> entries, long heapBytes, boolean hasChange) {
    applying.release(heapBytes);
    state.raft.applied(entries);
    storage.evict(state.raft.releasableIndex());
    state.appliedTerm = entries.get(entries.size() - 1).getTerm();
    proposals.unblock();
    if (hasChange) {
      campaignEarly();
    }
    reads.applied();
  }

  // ---- the operations of the mailbox

  void propose(Request<Object> request, Proposal proposal, ByteString command) {
    // The retry of a command that is applied already gets its result, whatever the free space.
    String refusal = proposal.isResolved() ? null : findRefusal(proposal);
    if (refusal == null) {
      proposals.add(request, proposal, command);
    } else {
      request.fail(RequestException.Reason.OVERLOADED, refusal, null);
    }
  }

  private @Nullable String findRefusal(Proposal proposal) {
    String own = space.findRefusal();
    if (own != null) {
      return own;
    }
    return leadership.leaderRefuses()
        ? "the leader or its quorum is short of disk space; free some space, or enlarge the volumes, unless their logs name another remedy"
        : applier.budget().findRefusal(proposal.requestId);
  }

  void read(List<Request<?>> batch, ReadConsistency consistency) {
    reads.addAll(batch, consistency, index -> applier.read(batch));
  }

  void awaitApplied(Request<Void> request, long index) {
    if (index > state.commitIndex && !state.isLeader() && node.settings().piggyback()) {
      reads.requestCommitIndex();
    }
    reads.awaitApplied(request, index, applied -> request.complete(null));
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

  void wake() {
    quiescence.wake();
  }

  void checkSleep(boolean sweep) {
    quiescence.check(sweep);
    leadership.decide();
    if (timekeeper.isDue() || !leadership.isIdle()) {
      wake();
    }
  }

  void reportUnreachable(MemberId host) {
    for (MemberId id : peers.ids()) {
      if (node.settings().addressing().hostOf(id).equals(host)) {
        state.raft.reportUnreachable(id.value());
      }
    }
    // On a host, the router reports the loss once for all groups.
    if (node.settings().addressing() == Addressing.BY_MEMBER) {
      monitor.lost(host, 0);
    }
  }

  @Nullable PeerUrls leaderUrls() {
    if (state.leader == 0) {
      return null;
    }
    return state.isLeader() ? node.urls() : peers.urls(MemberId.of(state.leader));
  }

  void peerFound(MemberId id, PeerUrls urls, boolean mayAdd) {
    if (!peers.members().removed().contains(id)) {
      monitor.called(id);
    }
    if (peers.found(id, urls, mayAdd)) {
      wake();
    }
  }

  List<Member> silentMembers() {
    // A follower receives messages only from its leader. The leader must be active, because a
    // learner never campaigns and so remembers one that is gone.
    if (state.leader != 0 && !state.isLeader() && !isSilent(MemberId.of(state.leader))) {
      return List.of();
    }
    return peers.members().all().values().stream().filter(member -> isSilent(member.id())).toList();
  }

  private boolean isSilent(MemberId id) {
    return !peers.isActive(id) && !quiescence.reliesOn(id.value());
  }

  /** Returns what this member knows about all members. Only a quorum's leader knows their lag. */
  ClusterView view() {
    boolean leads = contact.leadsQuorum();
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
              .setVoter(member.voter() || peers.members().outgoing().contains(member.id()))
              .setUrls(member.urls().toString());
      long lag = leads ? lag(member.id()) : -1;
      if (lag >= 0) {
        row.setLag(lag);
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

  /** Returns the current status. Most bursts change nothing, and then get the previous object. */
  NodeStatus status() {
    long applied = applier.appliedIndex();
    Condition condition = leadership.condition();
    // A member of a foreign cluster names the leader that Raft remembers, as etcd does.
    boolean named =
        state.leader != 0 && (condition != Condition.NO_LEADER || !clusterMode.isNative());
    boolean readyToLead = state.isReadyToLead() && !leadership.leadsAsLastResort();
    NodeStatus last = lastStatus;
    if (last == null
        || last.role() != state.role
        || (last.leader().isPresent() ? last.leader().get().value() : 0)
            != (named ? state.leader : 0)
        || last.term() != state.term
        || last.commitIndex() != state.commitIndex
        || last.appliedIndex() != applied
        || last.condition() != condition
        || last.readyToLead() != readyToLead
        || !Objects.equals(last.members(), peers.members())) {
      Optional<MemberId> leader = named ? Optional.of(MemberId.of(state.leader)) : Optional.empty();
      last =
          new NodeStatus(
              state.role,
              leader,
              state.term,
              state.commitIndex,
              applied,
              condition,
              readyToLead,
              peers.members());
      lastStatus = last;
    }
    return last;
  }

  /**
   * Prepares a clean shutdown after the leadership was transferred, and calls back once or more.
   */
  void drain(Runnable onDone) {
    if (applier.isDurable() && clusterMode.hasSessions()) {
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
    proposals.close();
    forwarded.clear();
    space.flushed();
    applying.close();
    snapshots.release();
    catchUp.release();
    raftLog.release();
  }

  /** The loop as {@link Proposals} sees it. */
  private final class ToLeader implements Proposals.LeaderLink {

    @Override
    public void check(ProposalCheck check) {
      peers.send(
          MemberId.of(state.leader), state.term, Notice.newBuilder().setProposalCheck(check));
    }

    @Override
    public void lost(int bytes) {
      monitor.lost(MemberId.of(state.leader), bytes);
    }
  }

  /** The loop as {@link Health} sees it. */
  private final class Observed implements Health.Resources {

    private final SnapshotReplicator sender;

    Observed(SnapshotReplicator sender) {
      this.sender = sender;
    }

    @Override
    public LogWriter.Pace disk() {
      return writer.pace();
    }

    @Override
    public boolean isWriting() {
      return appender.isWriting();
    }

    @Override
    public long readProgress() {
      return raftLog.readProgress();
    }

    @Override
    public long applyProgress() {
      return applier.progress();
    }

    @Override
    public List<MemberId> voters() {
      return peers.allVoters();
    }

    @Override
    public long match(MemberId member) {
      return state.raft.match(member.value());
    }

    @Override
    public long bytesSent(MemberId member) {
      MemberReport report = monitor.report(member);
      return sender.bytesSent(member) + (report == null ? 0 : report.getReceiveProgress());
    }
  }

  /** The loop as {@link Quiescence} sees it. */
  private final class Sleeper implements Quiescence.Replica {

    private final Ticker.Target ticks;

    Sleeper(Ticker.Target ticks) {
      this.ticks = ticks;
    }

    @Override
    public boolean isIdle() {
      return periodic.stream().allMatch(part -> part.isIdle().getAsBoolean());
    }

    @Override
    public void sendHeartbeat(Message heartbeat) {
      ReadyLoop.this.sendHeartbeat(heartbeat);
    }

    @Override
    public void setAsleep(boolean asleep) {
      contact.setAsleep(asleep);
      if (asleep) {
        // No tick follows that would release the entries of a follower that has caught up late.
        storage.evict(state.raft.releasableIndex());
        worker.ticker.suspend(ticks);
        if (timekeeper.hasDeadline()) {
          worker.ticker.setAlarm(ticks, timekeeper::isDue);
        }
      } else {
        worker.ticker.add(ticks);
        // The throttle needs a recent sample.
        proposals.tick();
      }
      // The reports may have changed since the last check, and no tick follows while it sleeps.
      leadership.decide();
    }
  }
}
