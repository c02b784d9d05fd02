// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.rules.BackgroundReader;
import io.raftwire.raft.internal.rules.DeferredMessages;
import io.raftwire.raft.internal.rules.ElectionPacer;
import io.raftwire.raft.internal.rules.NonBlockingLog;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.compare.Comparisons;
import io.raftwire.raft.node.internal.compare.DigestReporter;
import io.raftwire.raft.node.internal.compare.LeaderEntries;
import io.raftwire.raft.node.internal.compare.RuleChanges;
import io.raftwire.raft.node.internal.foreign.ClusterMode;
import io.raftwire.raft.node.internal.leadership.Health;
import io.raftwire.raft.node.internal.leadership.LeaderContact;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.leadership.Quiescence;
import io.raftwire.raft.node.internal.leadership.Vouching;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.log.LogAppender;
import io.raftwire.raft.node.internal.log.LogReads;
import io.raftwire.raft.node.internal.membership.Reconfiguration;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proposal.Proposals;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.read.Reads;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import io.raftwire.raft.node.internal.snapshot.SnapshotReplicator;
import io.raftwire.raft.node.internal.snapshot.SnapshotSpace;
import io.raftwire.raft.node.internal.time.Timekeeper;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the parts of a running replica around its {@link ReadyLoop}, and releases them. No part
 * refers to this class. The {@link Mailbox} calls them on the Raft thread.
 */
final class Replica {

  private static final Logger log = LoggerFactory.getLogger(Replica.class);

  final Inbound inbound;
  final ProposalGate gate;
  final ReadBarrier barrier;
  final Reachability links;
  final StatusView view;
  final Commits commits;
  final Peers peers;
  final ReplicaLog storage;
  final LogReads logReads;
  final SnapshotManager snapshots;
  final Leadership leadership;
  final Applier<?, ?> applier;

  private final NodeContext node;
  private final RaftState state;
  private final Proposals proposals;
  private final Quiescence quiescence;
  private final Vouching vouching;
  private final EarlyCampaign campaign;
  private final TickRate rate;
  private final Requests requests;
  private final DigestReporter reporter;
  private final Heartbeats heartbeats;
  private final Ticks ticks;
  private final ReadyLoop loop;
  private int recordedProposals = -1;
  private volatile boolean refusesSnapshots;

  /**
   * Creates the parts, and starts to take part in the cluster.
   *
   * @param onStatus called before a request can complete that implies a new leader or new members
   */
  Replica(
      NodeContext node,
      Ticker ticker,
      RunningGroups groups,
      ReplicaParts parts,
      Executor raftThread,
      Consumer<NodeStatus> onStatus,
      Requests requests,
      Ticker.Target target) {
    this.node = node;
    this.requests = requests;
    this.applier = parts.applier();
    SharedParts shared = parts.shared();
    HostMonitor monitor = shared.monitor();
    LogWriter writer = shared.log();
    ClusterMode mode = parts.clusterMode();

    // The algorithm and its log.
    GroupLog stored = parts.recovered().log();
    SnapshotMetadata snapshot = stored.snapshot().orElseThrow().getMetadata();
    peers = new Peers(node, parts.transport(), parts.endpoint(), parts.known());
    BackgroundReader reader = shared.reader().forGroup(node.group(), raftThread, parts.onFailure());
    var raftLog = new NonBlockingLog(stored, reader);
    RawNode raft = new RawNode(raftConfig(parts, raftLog, snapshot.getIndex()));
    state = new RaftState(raft, stored.hardState(), snapshot);
    storage = new ReplicaLog(node, parts, state, peers, raftLog, reader, raftThread);
    logReads = new LogReads(node, stored, parts.onFailure());
    LogAppender appender = storage.appender();
    var deferred =
        new DeferredMessages(
            state.raft,
            isThrifty(mode) ? state::isLeader : () -> false,
            (task, nanos) ->
                node.scheduler(Environment.Pool.RAFT)
                    .schedule(() -> raftThread.execute(task), nanos, TimeUnit.NANOSECONDS));
    var divergence = new Divergence(node, state, applier, mode.isNative());
    var contact =
        new LeaderContact(
            node, state, peers, monitor, divergence, applier::appliedIndex, mode.isNative());
    vouching = contact.vouching();

    // Commands and reads.
    long earlierPromise = parts.restarted() ? writer.directory().promiseNanos() : 0;
    var lease = new Lease(node, mode.promiseNanos(node.settings()), state, earlierPromise);
    var timekeeper = new Timekeeper(node, state, peers, shared.clocks(), applier, mode.hasTime());
    proposals =
        new Proposals(
            node,
            mode,
            state,
            applier::appliedCount,
            requests::maxBytes,
            shared.windows().share(() -> raftThread.execute(() -> {})),
            new ProposalRoute(state, peers, contact, monitor),
            shared.remoteLines());
    var reads = new Reads(node, state, lease, divergence, applier::appliedIndex);

    // Equal states.
    var entries = new LeaderEntries(state, timekeeper, applier::appliedIndex);
    var rules = new RuleChanges(node, state, peers, contact::isInContact, applier, entries);
    var comparisons = new Comparisons(node, state, peers, contact::isInContact, applier, entries);
    reporter = new DigestReporter(node, state, peers, contact::isCaughtUp, applier, comparisons);

    // Snapshots.
    var sender =
        new SnapshotReplicator(
            node,
            mode,
            peers,
            shared.snapshotsSent(),
            shared.remoteLines(),
            writer.volume(),
            state,
            parts.recovered().snapshots(),
            () -> raftThread.execute(this::serveSnapshots));
    var space =
        new SnapshotSpace(
            node,
            writer.volume(),
            groups,
            shared.snapshotsTaken(),
            parts.recovered().snapshots(),
            applier);
    snapshots =
        new SnapshotManager(
            node,
            mode,
            space,
            shared.remoteLines(),
            parts.recovered(),
            peers,
            applier,
            sender,
            state,
            appender,
            raftThread,
            parts.onFailure());

    // Leadership and quiescence.
    var elections =
        new ElectionPacer(
            stored.hardState(),
            node::now,
            node.electionNanos(),
            bound -> node.random().nextLong(bound),
            () -> state.leader != 0);
    campaign = new EarlyCampaign(node, state, peers, monitor);
    var health =
        new Health(
            node, state, new ReplicaResources(parts, state, peers, appender, raftLog, sender));
    leadership =
        new Leadership(
            node,
            mode.isNative(),
            monitor,
            groups,
            writer,
            state,
            peers,
            health,
            contact,
            applier.check()::condition);
    ticks =
        new Ticks(
            ticker,
            target,
            storage,
            contact,
            leadership,
            timekeeper,
            comparisons,
            proposals,
            this::sendHeartbeat);
    quiescence = new Quiescence(node, mode.isNative(), monitor, state, peers, ticks);
    rate =
        new TickRate(
            node,
            state,
            peers,
            vouching,
            leadership,
            applier::appliedIndex,
            () -> proposals.needsTick() || reads.needsTick() || timekeeper.isDue());
    view = new StatusView(node, parts, state, peers, leadership, contact, quiescence);
    Runnable publishStatus = () -> onStatus.accept(view.status());

    // Membership.
    var reconfiguration =
        new Reconfiguration(
            node,
            state,
            peers,
            leadership,
            sender::keepsFailing,
            contact::appliedIndex,
            parts.dial(),
            (operation, ticket) ->
                operation.getKind() == Operation.Kind.RESET_TIME
                    ? timekeeper.reset()
                    : comparisons.accept(operation, ticket));
    Runnable onMembers =
        () -> {
          leadership.decide();
          publishStatus.run();
        };
    var members =
        new MemberUpdates(
            node, parts, state, peers, proposals, lease, appender, campaign, onMembers);

    // The input of the algorithm.
    gate =
        new ProposalGate(
            node,
            parts,
            state,
            peers,
            storage,
            proposals,
            timekeeper,
            leadership,
            rules,
            comparisons);
    barrier = new ReadBarrier(node, state, reads, applier, reconfiguration, leadership);
    links = new Reachability(node, state, peers, monitor, quiescence, proposals);
    var filter = new MessageFilter(lease, storage, snapshots, leadership, groups);
    var input = new RaftInput(node, state, peers, contact, elections, deferred, filter, divergence);
    inbound =
        new Inbound(input, gate, quiescence, vouching, snapshots, monitor, rules, comparisons);

    // The output of the algorithm.
    heartbeats = new Heartbeats(parts, state, peers, quiescence, contact, lease);
    var outbound = new Outbound(node, peers, heartbeats, snapshots, health, lease);
    commits =
        new Commits(parts, raftThread, state, peers, storage, proposals, reads, snapshots, members);
    var leaderChange =
        new LeaderChange(node, state, elections, contact, leadership, publishStatus, gate, reads);
    loop =
        new ReadyLoop(
            state, storage, outbound, commits, gate, reads, leaderChange, elections, deferred);

    ticks.add(loop::tick, raftLog::isIdle);
    ticks.add(reporter::tick, reporter::isIdle);
    ticks.add(comparisons::tick, () -> comparisons.isIdle() && !rules.isDue());
    ticks.add(health::tick, health::isHealthy);
    ticks.add(leadership::tick, leadership::isIdle);
    ticks.add(reconfiguration::tick, reconfiguration::isIdle);
    // Otherwise a follower could sleep on after a heartbeat that stated a lost quorum.
    ticks.add(campaign::campaignIfDue, () -> !state.isLeader() || contact.leadsQuorum());
    ticks.addForCommands(proposals::tick, proposals::isIdle);
    ticks.addForCommands(() -> tickApplier(contact, health), () -> applier.progress() < 0);
    ticks.add(() -> tickSnapshots(health), snapshots::isIdle);
    ticks.addForCommands(appender::tick, appender::isIdle);
    ticks.add(members::tick, members::isIdle);
    ticks.addForCommands(() -> tickRequests(reads), () -> !requests.hasTimed());

    peers.update(parts.recovered().members(), snapshot.getIndex());
    node.probe("JOINT_SNAPSHOT_RECOVERED", peers.members().isJoint());
    peers.ban(peers.members().removed());
    node.recorder().logOpened(writer.directory().log()::bytes, node.settings().maxLogBytes());
    if (writer.volume().isMeasured()) {
      node.recorder().volumeMeasured(writer.volume()::freeBytes, writer.volume()::requiredBytes);
    }

    campaign.begin(parts);
    if (campaign.awaitsFounders()) {
      // The leader may have started first, and would find this member only with its next tick.
      quiescence.callSoon();
    }
  }

  private RaftConfig raftConfig(ReplicaParts parts, NonBlockingLog raftLog, long applied) {
    ClusterMode clusterMode = parts.clusterMode();
    LogLimiter remoteLines = parts.shared().remoteLines();
    RaftConfig.Builder config =
        RaftConfig.builder(node.id().value(), raftLog, bound -> node.random().nextInt(bound))
            .applied(applied)
            .electionTicks(node.electionTicks())
            .asyncStorageWrites(true)
            .maxAppendBytes(node.settings().batchBytes())
            .maxApplyingBytes(Math.min(node.settings().groupBytes(), 1 << 20))
            .maxUncommittedBytes(node.settings().groupBytes())
            .maxInflightBytes(
                Math.max(node.settings().batchBytes(), node.settings().groupBytes() / 2))
            .stepDownOnRemoval(true)
            .piggyback(clusterMode.isNative())
            .thrifty(isThrifty(clusterMode))
            .mayLead(node.priority() > 0)
            .listener(event -> onEvent(event, remoteLines));
    return clusterMode.configure(config).build();
  }

  // The groups of a host share their messages and fsyncs already, and cannot afford a timer each.
  private boolean isThrifty(ClusterMode clusterMode) {
    return clusterMode.isNative() && !node.settings().piggyback();
  }

  private void onEvent(RaftEvent event, LogLimiter remoteLines) {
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

  private void serveSnapshots() {
    snapshots.serve();
  }

  private void sendHeartbeat(Message heartbeat) {
    heartbeats.send(heartbeat);
  }

  /**
   * Sends and processes what a burst of tasks has caused. Timeouts and clean-up wait for a tick.
   */
  void afterBurst() {
    loop.process();
    // A ready member decides at most on its ticks. Any other should become ready without a delay.
    if (leadership.condition() != Condition.READY
        || applier.check().condition() != Condition.READY) {
      leadership.decideAfterProgress();
    }
    if (reporter.update()) {
      leadership.decide();
    }
    loop.sendRequests();
    logReads.serve(state.dispatchedIndex);
    if (recordedProposals != proposals.size()) {
      recordedProposals = proposals.size();
      node.recorder().pending(recordedProposals);
    }
  }

  /** Precedes each tick, and returns whether the rest of it is left out. */
  boolean skipTick() {
    if (!vouching.isEnabled()) {
      return false;
    }
    // A leader with a longer timeout may be quiet for longer than its host vouches for it.
    if (vouching.tick() && peers.isActive(MemberId.of(state.leader))) {
      quiescence.postponeCall();
    }
    boolean skips = rate.skips(campaign.awaitsFounders() && !requests.hasTimed());
    node.probe("TICK_SKIPPED", skips);
    if (skips) {
      loop.skipTick();
    }
    return skips;
  }

  /** Advances the timers, unless the replica falls asleep instead. */
  void tick() {
    view.record();
    if (quiescence.tick()) {
      ticks.tick();
      if (vouching.isEnabled()) {
        rate.ticked(ticks::areSteady);
      }
    }
  }

  private void tickApplier(LeaderContact contact, Health health) {
    applier.tick();
    applier.watches().tick(contact.hasLeader(), contact.isCaughtUp() && !health.isApplyDelayed());
  }

  private void tickSnapshots(Health health) {
    // The snapshots would fill the volume, since none is deleted before it has been restored.
    refusesSnapshots = health.isApplyDelayed() && snapshots.isInstalling();
    snapshots.serve();
  }

  private void tickRequests(Reads reads) {
    reads.tick();
    logReads.tick();
    requests.expire(state.leader != 0, state.commitIndex - applier.appliedIndex());
  }

  /** Returns whether the state machine could not restore a further snapshot. On any thread. */
  boolean refusesSnapshots() {
    return refusesSnapshots;
  }

  void wake() {
    quiescence.wake();
  }

  void checkSleep(boolean sweep) {
    quiescence.check(sweep);
    leadership.decide();
    if (ticks.areNeeded()) {
      wake();
    }
  }

  /** Writes the commit index; nothing is called afterwards. */
  void close() {
    storage.appender().flush();
  }

  /** Gives up what the replica holds of its host, even after a failure. */
  void leaveHost() {
    quiescence.close();
    peers.close();
    storage.appender().release();
    gate.close();
    commits.close();
    snapshots.release();
    storage.releaseReservations();
  }
}
