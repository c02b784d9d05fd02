// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import io.raftwire.MemberId;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.proto.QuiescenceSignal;
import io.raftwire.raft.node.internal.read.Lease;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.runtime.Ticker;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.Map;
import java.util.TreeMap;

/**
 * Stops the ticks of an idle replica, and so its heartbeats, its election timer and its quorum
 * check. The {@link HostMonitor}'s reports take their place. Accessed on the Raft thread.
 *
 * <h2>Protocol</h2>
 *
 * <p>A leader with nothing pending, and no commit for two ticks, marks its heartbeats as an
 * <i>offer</i>. A follower with the same term and commit index, nothing pending and a live leader's
 * host falls asleep, and marks its response as an <i>agreement</i>. The leader falls asleep once
 * the agreements are a quorum, and include every member that responds at all. Every request, task
 * and unmarked message wakes a replica. One that is awake without a leader's messages keeps
 * <i>calling</i> its peers, and a leader responds with one heartbeat. A replica that stops sends a
 * <i>farewell</i>. Offers and agreements are in the {@link HeartbeatExtension}. Calls and farewells
 * are notices with a {@link QuiescenceSignal}.
 *
 * <h2>Safety</h2>
 *
 * <p>To Raft, sleep is a slow clock, an offer is a heartbeat, and calls and farewells do not exist.
 * The {@link Lease} is measured in time, and needs only that an election timer is never ahead of
 * time. So a follower is credited no more ticks than it has slept.
 *
 * <h2>Liveness</h2>
 *
 * <ol>
 *   <li>Only a leader's offer puts a follower to sleep, and only a quorum's agreement a leader. So
 *       a woken replica runs ordinary Raft until it is in contact with a working leader.
 *   <li>Whatever such a replica needs from a sleeping one, it requests with a message that it
 *       repeats: a heartbeat, a pre-vote or a call. The first two wake the recipient. A call gets a
 *       heartbeat, whose response wakes the leader unless the caller needs nothing. A follower
 *       wakes the leader for a caller in an earlier term, which may not know that member. So a
 *       request completes wherever it would without sleep, at most an election timeout later.
 *   <li>It remains that all sleep while one should not. A follower sleeps only while its leader's
 *       host keeps the generation that it had at the agreement, and a leader while a quorum's hosts
 *       do; that covers crashes, restarts, stalls, partitions and broken connections. On a live
 *       host, a former leader calls until it knows a new one, and a stopped one has sent its
 *       farewell; both wake its followers. A leader sends a heartbeat to a member that has not
 *       agreed whenever that member's host returns.
 *   <li>If one of those single messages is lost, the {@link Ticker}'s sweep wakes each follower in
 *       turn, and has each leader repeat its heartbeat.
 * </ol>
 */
public final class Quiescence {

  // Falling asleep and waking cost more than this many heartbeats, so a pause must be longer.
  private static final int IDLE_TICKS = 2;

  /** The rest of the replica. */
  public interface Replica {

    /** Returns whether nothing is pending outside of the Raft algorithm. */
    boolean isIdle();

    void sendHeartbeat(Message heartbeat);

    /** Stops or resumes the ticks. */
    void setAsleep(boolean asleep);
  }

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final HostMonitor monitor;
  private final boolean enabled;
  private final boolean calls;
  private final int callTicks;
  private final Replica replica;
  // The members that this one relies on while asleep, with their hosts' generations.
  private final Map<Long, Long> agreed = new TreeMap<>();
  private boolean asleep;
  private boolean offering;
  private long offeredAt;
  private long commitAtTick;
  private int idleTicks;
  private int ticksToCall;

  /**
   * Creates the protocol. A replica that never sleeps still calls, because the heartbeat interval
   * of its leader may exceed its own election timeout.
   *
   * @param calls whether the other members understand calls
   */
  public Quiescence(
      NodeContext node,
      boolean calls,
      HostMonitor monitor,
      RaftState state,
      Peers peers,
      Replica replica) {
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.monitor = monitor;
    this.enabled = node.settings().quiescence();
    this.calls = calls;
    this.replica = replica;
    // A busy leader omits heartbeats, which is no reason to call it.
    this.callTicks = node.electionTicks() < 5 ? 2 : 3;
    this.ticksToCall = callTicks;
  }

  // ---- falling asleep

  /** Called before each tick; returns false if the replica has fallen asleep instead. */
  public boolean tick() {
    if (asleep || !calls) {
      return !asleep;
    }
    if (!state.isLeader()) {
      wake();
      if (--ticksToCall == 0) {
        ticksToCall = callTicks;
        broadcast(QuiescenceSignal.CALL);
      }
      return true;
    }
    // The followers of a leader that steps down must not rely on its host any longer.
    if (monitor.own().getPulse() != 0) {
      callSoon();
    }
    idleTicks = state.commitIndex == commitAtTick ? Math.min(idleTicks + 1, IDLE_TICKS) : 0;
    commitAtTick = state.commitIndex;
    offering = enabled && idleTicks == IDLE_TICKS && isSettled(state.raft.status());
    if (!offering) {
      agreed.clear();
    } else if (hasQuorum() && peers.members().all().keySet().stream().allMatch(this::mayOmit)) {
      setAsleep(true);
    }
    return !asleep;
  }

  private boolean isSettled(RaftStatus raft) {
    PeerProgress own = raft.progress().get(raft.id());
    return raft.applied() == raft.commit()
        && (own == null || own.match() == raft.commit())
        && raft.leadTransferee() == 0
        && replica.isIdle();
  }

  private boolean mayOmit(MemberId member) {
    return member.equals(node.id())
        || agreed.containsKey(member.value())
        || !peers.isActive(member);
  }

  /** Returns whether those that this replica relies on are still enough. */
  private boolean hasQuorum() {
    agreed.entrySet().removeIf(one -> monitor.generation(one.getKey()) != one.getValue());
    if (!state.isLeader()) {
      return !agreed.isEmpty();
    }
    return peers.isQuorum(id -> id.equals(node.id()) || isLive(id.value()));
  }

  /** Returns whether this replica sleeps, and a member's host vouches for that member. */
  public boolean reliesOn(long member) {
    return asleep && isLive(member) && monitor.generation(member) != 0;
  }

  private boolean isLive(long member) {
    return agreed.getOrDefault(member, 0L) != 0;
  }

  /** Returns whether an outgoing heartbeat is an offer, or its response an agreement. */
  public boolean marks(Message heartbeat) {
    return heartbeat.getContext().isEmpty()
        && (heartbeat.getType() == MessageType.MsgHeartbeat
            ? offering && heartbeat.getCommit() == state.commitIndex
            : asleep);
  }

  /** Notes a received message of Raft, and returns whether Raft should process it. */
  public boolean admit(Message message, HeartbeatExtension extension) {
    MessageType type = message.getType();
    if (type == MessageType.MsgHeartbeatResp) {
      return admitResponse(message, extension.getQuiescent());
    }
    if (type == MessageType.MsgHeartbeat && extension.getQuiescent() && agree(message)) {
      callSoon();
      setAsleep(true);
    } else {
      wake();
      if (type == MessageType.MsgHeartbeat || type == MessageType.MsgApp) {
        postponeCall();
      }
    }
    return true;
  }

  /** Notes a message from the leader, or a pulse of its host. */
  public void postponeCall() {
    ticksToCall = callTicks;
  }

  /** Calls the peers with the next tick, unless a leader's message comes first. */
  public void callSoon() {
    ticksToCall = 1;
  }

  private boolean agree(Message offer) {
    RaftStatus raft = state.raft.status();
    long generation = monitor.generation(offer.getFrom());
    if (!enabled
        || generation == 0
        || offer.getTerm() != raft.term()
        || offer.getCommit() != raft.commit()
        || !isSettled(raft)) {
      return false;
    }
    agreed.clear();
    agreed.put(offer.getFrom(), generation);
    offeredAt = node.now();
    return true;
  }

  private boolean admitResponse(Message response, boolean agrees) {
    long from = response.getFrom();
    if (agrees
        && offering
        && response.getTerm() == state.term
        && response.getCommit() == state.commitIndex) {
      agreed.put(from, monitor.generation(from));
      // Raft might respond with a probe, which would wake the follower.
      return !asleep;
    }
    if (asleep || response.getTerm() != state.term) {
      wake();
    }
    agreed.remove(from);
    return true;
  }

  // ---- waking

  /** Processes a call or a farewell that a member has sent in a term. */
  public void signalled(long from, long term, QuiescenceSignal mark) {
    if (mark != QuiescenceSignal.CALL && mark != QuiescenceSignal.FAREWELL) {
      wake();
      return;
    }
    if (mark == QuiescenceSignal.FAREWELL) {
      peers.stopped(from);
    }
    if (!state.isLeader()) {
      if (asleep && from == state.leader) {
        abandonLeader();
      } else if (asleep && mark == QuiescenceSignal.CALL && term < state.term) {
        // The leader may have joined while the caller was away, and so gets no call from it.
        send(state.leader, QuiescenceSignal.RELAYED_CALL);
        node.probe("CALL_RELAYED", true);
      }
    } else if (mark == QuiescenceSignal.FAREWELL) {
      agreed.remove(from);
      if (asleep && !hasQuorum()) {
        wake();
      }
    } else {
      sendHeartbeat(from);
    }
  }

  /** Resumes the ticks if necessary, and withdraws an offer. */
  public void wake() {
    if (!asleep && !offering) {
      return;
    }
    offering = false;
    if (asleep) {
      if (!state.isLeader() && monitor.generation(state.leader) == 0) {
        expireLeader();
      }
      idleTicks = 0;
      setAsleep(false);
      renewContacts();
    }
    agreed.clear();
  }

  private void abandonLeader() {
    node.probe("SLEEPING_LEADER_ABANDONED", true);
    agreed.clear();
    expireLeader();
    setAsleep(false);
    renewContacts();
  }

  // Forgets the leader and credits the ticks that were slept. Without that, this member would
  // ignore votes, and not campaign, for another election timeout.
  private void expireLeader() {
    state.raft.forgetLeader();
    long slept = (node.now() - offeredAt) / node.settings().heartbeatInterval().toNanos();
    for (long i = Math.min(slept, node.electionTicks() - 1); i > 0; i--) {
      state.raft.tick();
    }
  }

  /** Decides whether to sleep on: in the sweep, or after a change of some host's generation. */
  public void check(boolean sweep) {
    if (!asleep) {
      return;
    }
    if (!hasQuorum() || (sweep && !state.isLeader())) {
      long leader = state.leader;
      wake();
      if (leader != node.id().value()) {
        send(leader, QuiescenceSignal.CALL);
      }
    } else if (state.isLeader()) {
      for (MemberId member : peers.members().all().keySet()) {
        long id = member.value();
        if (!agreed.containsKey(id) && (sweep || monitor.generation(id) != 0)) {
          sendHeartbeat(id);
        }
      }
    }
  }

  private void renewContacts() {
    // The hosts' reports have stood in for the heartbeats of the members that agreed. The contact
    // is
    // dated just before now, or a membership operation that starts now would take it for a
    // response.
    for (long member : agreed.keySet()) {
      if (monitor.generation(member) != 0) {
        peers.contact(member, node.now() - 1);
      }
    }
  }

  /** Notifies the peers that this replica stops. It uses no state that an error may have broken. */
  public void close() {
    // If the whole host stops, its silence wakes the peers instead, at a limited rate.
    if (enabled && !monitor.isStopped()) {
      broadcast(QuiescenceSignal.FAREWELL);
    }
  }

  private void setAsleep(boolean now) {
    if (asleep != now) {
      asleep = now;
      replica.setAsleep(now);
      if (node.group() >= 0) {
        node.settings().recorder().quiescent(node.group(), now);
      }
    }
  }

  // ---- sending

  // The heartbeat that Raft would send.
  private void sendHeartbeat(long to) {
    PeerProgress peer = state.raft.status().progress().get(to);
    if (peer != null && to != node.id().value()) {
      long commit = Math.min(peer.match(), state.commitIndex);
      replica.sendHeartbeat(
          Message.newBuilder()
              .setType(MessageType.MsgHeartbeat)
              .setFrom(node.id().value())
              .setTo(to)
              .setTerm(state.term)
              .setCommit(commit)
              .build());
    }
  }

  private void broadcast(QuiescenceSignal mark) {
    peers.ids().forEach(peer -> send(peer.value(), mark));
  }

  private void send(long to, QuiescenceSignal mark) {
    peers.send(MemberId.of(to), state.term, Notice.newBuilder().setQuiescence(mark));
  }
}
