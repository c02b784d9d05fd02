// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.state;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.node.internal.proto.LinkReport;
import io.raftwire.raft.node.internal.proto.MessageExtension;
import io.raftwire.raft.node.internal.support.MessageExtensions;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out with which members this one can exchange commands, so that the member that reaches the
 * most can lead. It sends nothing while the leader serves every member that runs. Safety does not
 * depend on it. Accessed on the Raft thread.
 *
 * <p>For example, the link between the leader A and the follower C is cut, and B reaches both:
 *
 * <ol>
 *   <li>C has been without a leader for an election timeout, and <i>complains</i> to all members.
 *   <li>B receives the complaint, and starts a <i>survey</i>. It probes C, and reports to all
 *       members that its <i>reach</i> is 3.
 *   <li>The reach of A is 2, so A transfers the leadership to B. The complaints stop.
 * </ol>
 *
 * <p>A <i>probe</i> is a {@code MsgProp} without entries. It travels in order with the commands,
 * and the recipient sends it back with the reject flag. It is padded beyond the size of a packet,
 * because a path with a wrong MTU carries heartbeats and loses commands.
 *
 * <p>On a saturated link, a probe is as late as the commands. So the leader and a follower judge
 * their link by the heartbeats, and probe it only after a loss. It is <i>broken</i> if the
 * heartbeats go on for an election timeout after the loss, and no probe returns. Either member then
 * complains.
 */
public final class Links {

  private static final Logger log = LoggerFactory.getLogger(Links.class);

  // A probe is as large as the command that was lost, within these limits.
  private static final int MIN_PROBE_BYTES = 2 << 10;
  private static final ByteString PADDING = ByteString.copyFrom(new byte[64 << 10]);
  private static final int ROUNDS_PER_ELECTION_TIMEOUT = 4;

  /** What is known about another member. A time is null if the event has not happened. */
  private static final class Link {
    // The first loss since a probe has returned.
    @Nullable Long lostAt;
    int probeBytes = MIN_PROBE_BYTES;
    @Nullable Long returnedAt;
    @Nullable Long reportedAt;
    LinkReport report = LinkReport.getDefaultInstance();
    long progress;

    void enlargeProbe(int bytes) {
      probeBytes = Math.max(probeBytes, Math.min(bytes, PADDING.size()));
    }
  }

  private final NodeContext node;
  private final RaftState state;
  private final Peers peers;
  private final Health health;
  private final LogLimiter warnings;
  private final boolean enabled;
  // It has no entries until something has gone wrong.
  private final Map<MemberId, Link> links = new TreeMap<>();
  private int unservedTicks;
  private int surveyTicks;
  private int ticksToRound;
  private boolean asking;
  private boolean cutOff;

  /** Creates the links; if disabled, as among etcd members, nothing is ever sent. */
  public Links(
      NodeContext node,
      RaftState state,
      Peers peers,
      Health health,
      LogLimiter warnings,
      boolean enabled) {
    this.warnings = warnings;
    this.node = node;
    this.state = state;
    this.peers = peers;
    this.health = health;
    this.enabled = enabled;
  }

  // ---- findings

  /** Returns the number of members that this one reaches, or 0 if they include no quorum. */
  public int reach() {
    long voters = peers.voters().stream().filter(this::reaches).count();
    return voters > peers.voters().size() / 2
        ? (int) peers.members().all().keySet().stream().filter(this::reaches).count()
        : 0;
  }

  private boolean reaches(MemberId id) {
    Link link = links.get(id);
    if (id.equals(node.id())) {
      return true;
    } else if (!exchangesHeartbeats(id)) {
      return link != null && isRecent(link.returnedAt);
    }
    // A follower complains only about its leader, and may be the only one that sees the fault.
    boolean unserved =
        state.isLeader() && link != null && link.report.getComplaint() && isRecent(link.reportedAt);
    return peers.isActive(id) && !isBroken(id) && !unserved;
  }

  /** Returns the reach that a member has reported within the election timeout, or 0. */
  public int reach(MemberId id) {
    Link link = links.get(id);
    return link != null && isRecent(link.reportedAt) ? link.report.getReach() : 0;
  }

  /**
   * Returns whether a member may take over without serving fewer members, as far as its last report
   * shows. If it may not, the leader asks for a new report, because the fault may have ended.
   */
  public boolean checkReach(MemberId id) {
    Link link = links.get(id);
    boolean worse = link != null && link.reportedAt != null && link.report.getReach() < reach();
    asking |= worse;
    return !worse;
  }

  /** Returns whether commands do not pass between this member and its leader, or its quorum. */
  public boolean isCutOff() {
    return cutOff;
  }

  public boolean isIdle() {
    return surveyTicks == 0 && links.values().stream().allMatch(link -> link.lostAt == null);
  }

  private boolean exchangesHeartbeats(MemberId id) {
    return state.isLeader() || id.value() == state.leader;
  }

  /** Returns whether heartbeats pass between this member and another, but commands do not. */
  public boolean isBroken(MemberId id) {
    Link link = links.get(id);
    return link != null
        && link.lostAt != null
        && peers.isActiveSince(id, link.lostAt + node.electionNanos());
  }

  private boolean isRecent(@Nullable Long time) {
    return time != null && node.now() - time <= maxElectionNanos();
  }

  /**
   * Returns the longest election timeout that the members have reported, in this member's ticks.
   * The slowest member needs that long to notice a change of its links, and to report it.
   */
  public int maxElectionTicks() {
    return (int) (maxElectionNanos() / node.settings().heartbeatInterval().toNanos());
  }

  private long maxElectionNanos() {
    return links.values().stream()
        .mapToLong(link -> link.report.getElectionNanos())
        .reduce(node.electionNanos(), Math::max);
  }

  // ---- events

  /** Notes that a message of a size, or of an unknown size if that is 0, has not arrived. */
  public void lost(MemberId id, int bytes) {
    if (enabled && exchangesHeartbeats(id) && peers.isActive(id)) {
      Link link = link(id);
      link.enlargeProbe(bytes);
      if (link.lostAt == null) {
        link.lostAt = node.now();
        // A later probe would wait for the commands that are sent again.
        probe(id, link);
      }
    }
  }

  /** Counts a member's reach as 0, so that {@link #checkReach} asks for a new report. */
  public void discardReach(MemberId id) {
    if (enabled) {
      Link link = link(id);
      link.report = link.report.toBuilder().clearReach().build();
      link.reportedAt = node.now();
    }
  }

  /** Forgets the losses and complaints, which concern the previous leader. */
  public void leaderChanged() {
    for (Link link : links.values()) {
      link.lostAt = null;
      link.report = link.report.toBuilder().setComplaint(false).build();
    }
    cutOff = false;
  }

  /** Returns whether a message is a probe on its way there or back. */
  public static boolean isProbe(Message message) {
    return message.getType() == MessageType.MsgProp && message.getEntriesCount() == 0;
  }

  /**
   * Returns whether a message has forwarded commands, or {@linkplain #probeLeader asks} for their
   * fate. The question must not overtake the commands, or they would count as lost.
   */
  public static boolean isCommandOrQuery(Message message) {
    return message.getType() == MessageType.MsgProp
        && (!isProbe(message) || (!message.getReject() && message.getContext().isEmpty()));
  }

  /** Processes a probe or a report, and returns false for any other message. */
  public boolean receive(Message message) {
    boolean isReport =
        message.getType() == MessageType.MsgHeartbeatResp
            && MessageExtensions.of(message).hasLinkReport();
    if (!enabled || !(isReport || isProbe(message))) {
      return false;
    }
    MemberId from = MemberId.of(message.getFrom());
    // With a hung disk, this member is silent to every leader, so another one would not help it.
    if (!peers.ids().contains(from) || health.isDiskHung()) {
      return true;
    }
    if (isReport) {
      reported(link(from), MessageExtensions.of(message).getLinkReport());
    } else if (!message.getReject()) {
      respond(message);
    } else if (message.getContext().size() >= link(from).probeBytes) {
      Link link = link(from);
      link.lostAt = null;
      link.probeBytes = MIN_PROBE_BYTES;
      link.returnedAt = node.now();
    }
    return true;
  }

  private void reported(Link link, LinkReport report) {
    link.report = report;
    link.reportedAt = node.now();
    // A smaller probe could pass where the sender's commands are lost. Each member would then seem
    // to reach more than the leader does, and the leadership would never rest.
    link.enlargeProbe(report.getProbeBytes());
    // A complaint may not reach the leader, which then learns of the survey from the reports.
    if (state.isLeader() || (report.getComplaint() && state.leader != 0)) {
      // At least two rounds, because the first report precedes the return of the probes.
      surveyTicks = maxElectionTicks() + 1;
    }
  }

  // A leader adds its last entry, from which the sender learns the fate of its earlier commands.
  private void respond(Message probe) {
    Message.Builder response =
        probe.toBuilder().setFrom(node.id().value()).setTo(probe.getFrom()).setReject(true);
    if (state.isLeader()) {
      response.setLogTerm(state.term).setIndex(state.raft.lastIndex());
    }
    peers.send(response.build());
  }

  private Link link(MemberId id) {
    return links.computeIfAbsent(id, key -> new Link());
  }

  // ---- sending

  /**
   * Advances the timers, and sends the probes and reports that are due.
   *
   * @param served whether this member is the leader, or exchanges heartbeats with it
   * @param mayLead whether it would keep the leadership
   */
  public void tick(boolean served, boolean mayLead) {
    unservedTicks = served || !enabled ? 0 : unservedTicks + 1;
    boolean complaint = asking || unservedTicks > node.electionTicks();
    if (!links.isEmpty()) {
      links.keySet().retainAll(peers.ids());
      links.forEach(this::reviewLoss);
      complaint |= links.keySet().stream().anyMatch(this::isBroken);
      updateCutOff();
    }
    surveyTicks = complaint ? maxElectionTicks() : Math.max(0, surveyTicks - 1);
    ticksToRound = Math.max(0, ticksToRound - 1);
    if (ticksToRound == 0 && (surveyTicks > 0 || !links.isEmpty()) && !health.isDiskHung()) {
      ticksToRound = node.electionTicks() / ROUNDS_PER_ELECTION_TIMEOUT;
      asking = false;
      sendRound(
          LinkReport.newBuilder().setComplaint(complaint).setElectionNanos(node.electionNanos()),
          mayLead);
    }
  }

  private void reviewLoss(MemberId id, Link link) {
    long before = link.progress;
    link.progress = peers.appendProgress(id);
    if (!peers.isActive(id)) {
      link.lostAt = null;
    } else if (link.lostAt != null && link.progress != 0 && link.progress != before) {
      // The probe waits after a large append on a thin link, which is no sign of a loss.
      link.lostAt = node.now();
    }
  }

  private void updateCutOff() {
    boolean before = cutOff;
    cutOff =
        state.isLeader()
            ? 2 * peers.voters().stream().filter(this::isBroken).count() >= peers.voters().size()
            : isBroken(MemberId.of(state.leader));
    if (cutOff && !before) {
      warnings.warn(
          log,
          "{}: not ready: heartbeats pass between this member and {}, but commands are lost;"
              + " check the MTU, and any proxy or firewall on the way",
          node,
          state.isLeader() ? "a quorum" : "the leader " + MemberId.of(state.leader));
    }
  }

  private void sendRound(LinkReport.Builder report, boolean mayLead) {
    boolean surveying = surveyTicks > 0;
    if (surveying && mayLead) {
      report.setReach(reach());
    }
    report.setProbeBytes(
        links.values().stream()
            .filter(link -> link.lostAt != null)
            .mapToInt(link -> link.probeBytes)
            .max()
            .orElse(0));
    for (MemberId id : peers.ids()) {
      if (surveying) {
        Message.Builder message = message(MessageType.MsgHeartbeatResp, id).setTerm(state.term);
        MessageExtensions.add(message, MessageExtension.newBuilder().setLinkReport(report));
        peers.send(message.build());
      }
      Link link = link(id);
      if (link.lostAt != null || (surveying && state.leader != 0 && !exchangesHeartbeats(id))) {
        probe(id, link);
      }
    }
  }

  private void probe(MemberId id, Link link) {
    if (peers.isConnected(id)) {
      ByteString padding = PADDING.substring(0, link.probeBytes);
      peers.send(message(MessageType.MsgProp, id).setContext(padding).build());
    }
  }

  /** Sends the leader a probe without padding, whose commit field holds the present time. */
  public void probeLeader() {
    peers.send(
        message(MessageType.MsgProp, MemberId.of(state.leader)).setCommit(node.now()).build());
  }

  private Message.Builder message(MessageType type, MemberId to) {
    return Message.newBuilder().setType(type).setFrom(node.id().value()).setTo(to.value());
  }
}
