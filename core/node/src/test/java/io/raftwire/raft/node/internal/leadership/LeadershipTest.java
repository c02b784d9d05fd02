// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.EntryId;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raft.internal.rules.Pace;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.LoggedLines;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.ManualHost;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Member 1 of three, with an election timeout of 10 ticks. {@link DecisionTest} covers the rules,
 * and this class the facts that they get and what follows from them.
 */
class LeadershipTest {

  private static final MemberId SECOND = MemberId.of(2);
  private static final int NEVER = -1;

  @AutoClose private final LoggedLines lines = new LoggedLines(Leadership.class);
  private final ManualHost.Settings settings = new ManualHost.Settings();
  private final List<Message> sent = new ArrayList<>();
  private final Set<Long> responding = new TreeSet<>(Set.of(2L, 3L));
  private final List<String> outcomes = new ArrayList<>();
  private ManualHost host;
  private TestReplica replica;
  private RaftState state;
  private Peers peers;
  private Health health;
  private LeaderContact contact;
  private Leadership leadership;
  private long group;
  private boolean knowsPriorities = true;
  private Pace disk = Pace.ON_TIME;
  private int resignations;

  // ---- the condition

  @ParameterizedTest(name = "{0}, group {1}, members {2}")
  @CsvSource({
    "BY_HOST,   0,  1 1 1,  READY",
    "BY_HOST,   0,  L1 1 1, AWAITING_PROMOTION",
    "BY_HOST,   -2, L1 1 1, READY",
    "BY_MEMBER, 0,  L1 1 1, READY"
  })
  void onlyInAHostsGroupMustALearnerBecomeAVoter(
      Addressing addressing, long id, String members, Condition condition) throws IOException {
    settings.addressing = addressing;
    group = id;
    start(members);
    assertThat(leadership.condition()).isEqualTo(Condition.NO_LEADER);
    follow();

    assertThat(leadership.condition()).isEqualTo(condition);
  }

  @ParameterizedTest(name = "group {0}, host {1}")
  @CsvSource({
    "0,  1, false, NO_DISK_SPACE",
    "0,  2, true,  NO_DISK_SPACE",
    "0,  3, false, READY",
    "-2, 1, false, READY",
    "-2, 2, false, READY"
  })
  void aFullVolumeConcernsItsMemberAndThoseThatItLeadsButNotTheCatalog(
      long id, long full, boolean refuses, Condition condition) throws IOException {
    group = id;
    start("1 1 1");
    follow();
    if (full == 1) {
      host.setFreeBytes(0);
    } else {
      host.report(full, "short_of_space: true");
    }
    tick(1);

    assertThat(leadership.leaderRefuses()).isEqualTo(refuses);
    assertThat(leadership.condition()).isEqualTo(condition);
  }

  @Test
  void aLeaderThatTheConfigurationLacksStillHandsOver() throws IOException {
    start("- 1 1");
    lead();
    leadership.resign(() -> resignations++);

    assertThat(successors()).containsExactly(2L);
  }

  @Test
  void aSoleVoterWhoseDiskHangsIsNotReady() throws IOException {
    start("1 L1 L1");
    lead();
    host.writer.write(() -> {}, 0, true, () -> {});
    tick(40);
    assertThat(leadership.condition()).isEqualTo(Condition.READY);
    tick(1);
    assertThat(leadership.condition()).isEqualTo(Condition.LAGGING);
  }

  // ---- who leads

  /** The members have the priorities 1, 2 and 1, to which their hosts add their own. */
  @ParameterizedTest(name = "own host: {0}, host 2: {1}")
  @CsvSource({
    "0, '',                        true",
    "1, '',                        false",
    "1, priority: 1,               true",
    "0, hung: true,                false",
    "0, stalled: true,             false",
    "0, stalled_groups: 0,         false",
    "0, stalled_groups: 7,         true",
    "0, stopped_groups{groups: 0}, false"
  })
  void aHealthyMemberWithAHigherPriorityTakesOverAfterTwoTimeouts(
      int own, String report, boolean takesOver) throws IOException {
    start("1 2 1");
    host.monitor.setPlace("", own);
    host.report(2, report);
    lead();
    tick(19);
    assertThat(successors()).isEmpty();
    assertThat(leadership.isIdle()).isEqualTo(!takesOver);
    tick(1);

    assertThat(successors()).isEqualTo(takesOver ? List.of(2L) : List.of());
    assertThat(replica.events).hasSize(takesOver ? 1 : 0);
  }

  @ParameterizedTest(name = "behind for a tick: {0}")
  @ValueSource(booleans = {false, true})
  void theLeadershipIsOfferedOnlyToAMemberThatKeepsUp(boolean behind) throws IOException {
    start("1 1 1");
    lead();
    tick(20);
    state.commitIndex++;
    if (behind) {
      leadership.tick();
    }
    leadership.offer(SECOND);

    assertThat(successors()).isEqualTo(behind ? List.of() : List.of(2L));
  }

  @Test
  void aLeaderThatIsBeingRemovedHandsOverToAMemberThatStays() throws IOException {
    start("1 1 1");
    lead();
    leadership.leave(Set.of(MemberId.of(1), SECOND));

    assertThat(successors()).containsExactly(3L);
  }

  @ParameterizedTest(name = "2: {0}")
  @CsvSource({"'', 5", "stopping: true, 0"})
  void aStalledLeaderKeepsAskingAndThenStepsDown(String report, int asked) throws IOException {
    settings.addressing = Addressing.BY_MEMBER;
    start("1 1 L1");
    host.report(2, report);
    lead();
    disk = Pace.STALLED;
    tick(1);
    assertThat(lines.takeLevels()).isEqualTo(asked > 0 ? "INFO" : "");
    tick(19);
    assertThat(state.isLeader()).isTrue();
    tick(1);

    assertThat(state.isLeader()).isFalse();
    assertThat(successors()).hasSize(asked);
    assertThat(lines.takeLevels()).isEqualTo("WARN");
  }

  @Test
  void aStalledMemberIsReportedAndDoesNotCampaign() throws IOException {
    start("1 1 1");
    disk = Pace.STALLED;
    assertThat(ticksToCampaign()).isEqualTo(NEVER);
    assertThat(host.groups.stalled()).containsExactly(0L);

    disk = Pace.ON_TIME;
    assertThat(ticksToCampaign()).isOne();
    assertThat(host.groups.stalled()).isEmpty();
  }

  @Test
  void aHostThatStopsKeepsItsLeadersButStartsNoElection() throws IOException {
    start("1 1 1");
    lead();
    host.groups.markStopping();
    tick(1);
    assertThat(successors()).isEmpty();

    follow();
    assertThat(ticksToCampaign()).isEqualTo(NEVER);
  }

  // ---- priority 0

  @ParameterizedTest(name = "members {0}, known: {1}, 2: {2}")
  @CsvSource({
    "1 0 0,  true,  '',             false, 1",
    "0 0 L1, true,  '',             false, 1",
    "0 1 0,  true,  '',             true,  41",
    "0 1 0,  true,  stopping: true, true,  -1",
    "0 1 0,  true,  ,               true,  -1",
    "0 0 0,  false, '',             true,  -1"
  })
  void aMemberWithPriorityZeroCampaignsIfNoOtherCanOrALiveOneIsNotElected(
      String members, boolean known, @Nullable String report, boolean lastResort, int ticks)
      throws IOException {
    knowsPriorities = known;
    start(members);
    if (report == null) {
      host.monitor.remove(SECOND);
    } else {
      host.report(2, report);
    }

    assertThat(leadership.leadsAsLastResort()).isEqualTo(lastResort);
    assertThat(ticksToCampaign()).isEqualTo(ticks);
  }

  @Test
  void itWaitsTwiceAsLongAfterEachLeaderWithPriorityZero() throws IOException {
    start("0 1 0");
    List<Integer> waits = new ArrayList<>();
    for (long leader : new long[] {3, 3, 2}) {
      replica.receive(MessageType.MsgHeartbeat, leader, state.term + 1, 0);
      leadership.leaderChanged();
      responding.clear();
      waits.add(ticksToCampaign());
    }

    assertThat(waits).containsExactly(81, 161, 41);
  }

  @Test
  void itCampaignsATimeoutAfterItHasRefusedAShorterLog() throws IOException {
    start("0 1 1");
    host.monitor.remove(SECOND);
    host.monitor.remove(MemberId.of(3));
    vote(2, 1, true);
    assertThat(leadership.isIdle()).isTrue();

    vote(2, 0, false);
    assertThat(leadership.isIdle()).isFalse();
    assertThat(ticksToCampaign()).isEqualTo(11);
    tick(29);
    assertThat(leadership.isIdle()).isFalse();
    tick(1);
    assertThat(leadership.isIdle()).isTrue();
  }

  @ParameterizedTest(name = "member {0}, granted: {1}")
  @CsvSource({"0, true, true", "0, false, false", "2, true, false"})
  void aMemberYieldsToALowerIdUntilItsNextCampaign(long rival, boolean granted, boolean yields)
      throws IOException {
    start("1 1 1");
    vote(rival, 1, granted);
    vote(3, 1, false);
    assertThat(leadership.hasYielded()).isEqualTo(yields);

    leadership.campaignStarted();
    assertThat(leadership.hasYielded()).isFalse();
  }

  // ---- requests

  @Test
  void aResignationAsksAConnectedMemberAndEndsOnceAnotherLeads() throws IOException {
    start("1 1 1");
    lead();
    host.disconnected.add(SECOND);
    leadership.resign(() -> resignations++);
    assertThat(successors()).containsExactly(3L);
    tick(1);
    leadership.leaderPublished();
    replica.receive(MessageType.MsgVote, 3, state.term + 1, 0);
    leadership.leaderChanged();
    leadership.leaderPublished();
    assertThat(resignations).isZero();

    follow();
    leadership.leaderPublished();
    assertThat(resignations).isOne();
  }

  @ParameterizedTest(name = "members {0}, leads: {1}")
  @CsvSource({"1 1 1, false", "1 0 0, true"})
  void aResignationEndsAtOnceIfThereIsNothingToHandOver(String members, boolean leads)
      throws IOException {
    start(members);
    if (leads) {
      lead();
    }
    leadership.resign(() -> resignations++);

    assertThat(resignations).isOne();
    assertThat(leadership.isIdle()).isFalse();
  }

  @ParameterizedTest(name = "members {0}")
  @CsvSource({"1 - 1, voters", "1 L1 1, voters", "1 0 1, priority"})
  void aTransferToAMemberThatCannotLeadIsRejected(String members, String cause) throws IOException {
    start(members);
    transfer(2);

    assertThat(outcomes).containsExactly("REJECTED");
    assertThat(leadership.findObstacle(SECOND)).contains(cause);
  }

  @Test
  void aTransferCompletesOnceItsTargetLeads() throws IOException {
    start("1 1 1");
    lead();
    transfer(2);
    assertThat(successors()).containsExactly(2L);
    assertThat(outcomes).isEmpty();

    follow();
    assertThat(outcomes).containsExactly("done");
    transfer(2);
    assertThat(outcomes).containsExactly("done", "done");
    assertThat(leadership.isIdle()).isTrue();
  }

  @ParameterizedTest(name = "with a leader: {0}")
  @CsvSource({"false, TIMEOUT", "true, TIMEOUT indeterminate"})
  void aTransferTimesOutAfterTwoElectionTimeouts(boolean hasLeader, String outcome)
      throws IOException {
    start("1 1 1");
    if (hasLeader) {
      follow();
    }
    transfer(3);
    tick(19);
    assertThat(outcomes).isEmpty();
    tick(1);

    assertThat(outcomes).containsExactly(outcome);
    assertThat(leadership.isIdle()).isTrue();
  }

  // ---- fixtures

  /** Starts without a leader, given the priorities. "L" marks a learner, and "-" no member. */
  private void start(String priorities) throws IOException {
    host = new ManualHost(settings);
    replica = host.replica;
    state = replica.state;
    replica.onReady = ready -> sent.addAll(ready.messages());
    Map<MemberId, Member> members = new TreeMap<>();
    String[] words = priorities.split(" ", -1);
    for (int i = 0; i < words.length; i++) {
      if (!words[i].equals("-")) {
        MemberId id = MemberId.of(i + 1);
        boolean voter = !words[i].startsWith("L");
        int priority = Integer.parseInt(words[i].replace("L", ""));
        members.put(
            id, new Member(id, TestReplica.urls(i + 1), voter, false, false, priority, 0, 0));
      }
    }
    NodeContext node = host.node(group, words[0].equals("0") ? 0 : 1, Path.of("unused"));
    peers = new Peers(node, host.transport, null, KnownUrls.NONE);
    peers.update(new Members(members, Set.of()), 1);
    health = new Health(node, state, new OnlyDisk());
    Divergence divergence = new Divergence(node, state, host.idleApplier(), true);
    contact =
        new LeaderContact(
            node, state, peers, host.monitor, divergence, () -> state.commitIndex, false);
    leadership =
        new Leadership(
            node,
            knowsPriorities,
            host.monitor,
            host.groups,
            host.writer,
            state,
            peers,
            health,
            contact,
            () -> NodeStatus.Condition.READY);
    host.groups.markStarted();
    host.monitor.start(host.transport);
    host.report(2, "");
    host.report(3, "");
  }

  /** Becomes the leader, and commits an entry on the members that respond. */
  private void lead() {
    replica.lead();
    contact.leaderChanged();
    for (long member : responding) {
      replica.receive(MessageType.MsgAppResp, member, state.term, replica.storage.lastIndex());
    }
    leaderChanged();
  }

  /** Follows member 2. */
  private void follow() {
    replica.follow();
    leaderChanged();
  }

  private void leaderChanged() {
    hear();
    leadership.leaderChanged();
    leadership.leaderPublished();
  }

  private void hear() {
    responding.forEach(member -> peers.contact(member, replica.nanoTime()));
    if (responding.contains(state.leader)) {
      Message heartbeat =
          Message.newBuilder()
              .setType(MessageType.MsgHeartbeat)
              .setTerm(state.term)
              .setCommit(state.commitIndex)
              .build();
      contact.received(heartbeat, HeartbeatExtension.getDefaultInstance(), replica.nanoTime());
    }
  }

  private void tick(int count) {
    for (int i = 0; i < count; i++) {
      host.tick(1);
      hear();
      health.tick();
      leadership.tick();
      replica.process();
    }
  }

  /** Returns after how many ticks an expired election timer starts an election, or NEVER. */
  private int ticksToCampaign() {
    sent.clear();
    for (int ticks = 1; ticks <= 200; ticks++) {
      tick(1);
      for (int i = 0; i < 10; i++) {
        state.raft.tick();
      }
      replica.process();
      if (sent.stream().anyMatch(message -> message.getType() == MessageType.MsgPreVote)) {
        return ticks;
      }
    }
    return NEVER;
  }

  /** Returns the members that were asked to start an election. */
  private List<Long> successors() {
    replica.process();
    return sent.stream()
        .filter(message -> message.getType() == MessageType.MsgTimeoutNow)
        .map(Message::getTo)
        .toList();
  }

  /** Decides on a candidate whose log ends at an index. This member's ends at 1. */
  private void vote(long candidate, long lastIndex, boolean granted) {
    RaftEvent.VoteRequest request =
        new RaftEvent.VoteRequest(MessageType.MsgPreVote, candidate, new EntryId(1, lastIndex));
    leadership.voted(new RaftEvent.VoteDecided(request, new EntryId(1, 1), 0, state.term, granted));
  }

  private void transfer(long to) {
    Request.Receiver<Void> receiver =
        (none, failure) ->
            outcomes.add(
                failure instanceof RequestException e
                    ? e.reason() + (e.isIndeterminate() ? " indeterminate" : "")
                    : "done");
    leadership.transfer(new Request<>(receiver, Runnable::run, null, 0), MemberId.of(to));
  }

  /** Nothing but the disk can stall. */
  private final class OnlyDisk implements Health.Resources {
    @Override
    public Pace disk() {
      return disk;
    }

    @Override
    public boolean isWriting() {
      return false;
    }

    @Override
    public long readProgress() {
      return -1;
    }

    @Override
    public long applyProgress() {
      return -1;
    }

    @Override
    public List<MemberId> voters() {
      return List.of();
    }

    @Override
    public long match(MemberId member) {
      return 0;
    }

    @Override
    public long bytesSent(MemberId member) {
      return 0;
    }
  }
}
