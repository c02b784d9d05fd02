// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.Ready;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.peers.Roster;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/**
 * The next step of the leader, member 1, for given members. In the tables, {@code 2} is a voter,
 * {@code 2L} a learner, {@code 2P} a learner that is being promoted, {@code 2D} one that was
 * demoted and is leaving, {@code 2R} a removed member, and {@code 2!} a silent one. The learner
 * {@code 2L+} has caught up. {@code 4@2} is member 4 at the address of member 2. An operation adds
 * ({@code +4}) and removes ({@code -2}) members.
 */
class ReconfigurationTest {

  private final TestReplica replica = new TestReplica();
  private final RaftState state = replica.state;
  private final Cluster cluster = new Cluster();
  private final Reconfiguration reconfiguration =
      new Reconfiguration(
          replica.node,
          state,
          cluster,
          cluster,
          id -> false,
          id -> cluster.restoring.contains(id) ? 0 : cluster.configIndex,
          member -> cluster.dial,
          (_, _) -> ControlResponse.newBuilder());
  // What the leader has proposed or started.
  private final List<String> steps = new ArrayList<>();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # A voter enters and leaves as a learner.
          1 2 3      | +4    | 0    | PROPOSED | AddLearnerNode 4 promoting
          1 2 3      | +4L   | 0    | PROPOSED | AddLearnerNode 4
          1 2 3 4L   | +4    | 0    | PROPOSED | UpdateNode 4 promoting
          1 2 3 4P   | +4    | 0    | WAIT     | has not caught up
          1 2 3 4    | +4    | 0    | DONE     |
          1 2 3      | -3    | 0    | PROPOSED | AddLearnerNode 3 leaving
          1 2 3L     | -3    | 0    | PROPOSED | RemoveNode 3
          1 2 3R     | -3    | 0    | DONE     |
          # Additions come first, then silent voters, and the leader last.
          1 2 3      | -3 +4 | 0    | PROPOSED | AddLearnerNode 4
          1 2 3! 4 5 | -2 -3 | 0    | PROPOSED | AddLearnerNode 3 leaving
          1 2 3      | -1 -2 | 0    | PROPOSED | AddLearnerNode 2 leaving
          1 2 3      | -1    | 0    | WAIT     | transfer
          # A member has an election timeout to respond.
          1 2 3!     | -2    | 999  | WAIT     | would lose the quorum
          1 2 3!     | -2    | 1000 | REJECTED | would lose the quorum
          1 2 3!     | -3    | 1000 | PROPOSED | AddLearnerNode 3 leaving
          1 2 3!     | +4    | 1000 | REJECTED | would lose the quorum
          1 2 3!     | +4L   | 1000 | PROPOSED | AddLearnerNode 4
          1 2 3!     | -3 +4 | 1000 | PROPOSED | AddLearnerNode 4
          1          | +2    | 1000 | PROPOSED | AddLearnerNode 2 promoting
          # Invalid operations.
          1 2L       | -1    | 0    | REJECTED | no voter that may lead
          1 2        | -3    | 0    | REJECTED | expected: one of
          1 2 3R     | +3    | 0    | REJECTED | was removed
          1 2        | +3@2  | 0    | REJECTED | already has the URLs
          1 2        | +2@3  | 0    | REJECTED | exists at
          1 2        | +2L   | 0    | REJECTED | is a voter
          1 2        | +2 -2 | 0    | REJECTED | both added and removed
          """)
  void replace(
      String members,
      String changes,
      long millis,
      ControlResponse.Status status,
      @Nullable String detail) {
    lead(members);

    check(repeat(replacement(changes), millis), status, detail);
  }

  /** The directory id of each existing member is 7. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # members | joiner | directory | ms   | status   | step or reason
          1 2 3     | 4      | 8         | 0    | PROPOSED | AddLearnerNode 4 promoting
          1 2 3     | 3      | 7         | 0    | DONE     |
          1 2 3     | 3      | 8         | 0    | REJECTED | another directory
          1 2 3     | 4      | 0         | 0    | REJECTED | expected: positive
          1 2 3R    | 3      | 7         | 0    | REJECTED | was removed
          # A joiner replaces the member at its address, once that has been silent for long enough.
          1 2 3     | 4@3    | 8         | 1000 | WAIT     | is active
          1 2 3!    | 4@3    | 8         | 999  | WAIT     | unless that responds
          1 2 3!    | 4@3    | 8         | 1000 | PROPOSED | AddLearnerNode 4 promoting
          1 2! 3!   | 4@3    | 8         | 1000 | WAIT     | unless that responds
          # It is added first, but is done only after the removal.
          1 2 3! 4P@3!  | 4@3 | 7        | 0    | PROPOSED | AddLearnerNode 3 leaving
          1 2 3L! 4P@3! | 4@3 | 7        | 0    | PROPOSED | RemoveNode 3
          1 2 3 4P@3!   | 4@3 | 7        | 0    | WAIT     | is active
          # It replaces one member, besides an earlier joiner. Another may only have lost the address.
          1 2 3! 4P@3!    | 6@3 | 8      | 1000 | PROPOSED | AddLearnerNode 6 promoting
          1 2 3! 4@3! 5   | 6@3 | 8      | 1000 | WAIT     | members [3, 4]
          1 2 3! 4L@3!    | 6@3 | 8      | 1000 | WAIT     | members [3, 4]
          """)
  void join(
      String members,
      String joiner,
      long directory,
      long millis,
      ControlResponse.Status status,
      @Nullable String detail) {
    lead(members);
    Operation.Builder operation =
        Operation.newBuilder()
            .setKind(Operation.Kind.JOIN)
            .addMembers(describe(joiner).setDirectoryId(directory));

    check(repeat(operation, millis), status, detail);
  }

  @Test
  void aJoinerThatCannotBeDialledReplacesNoMember() {
    lead("1 2 3!");
    cluster.dial = Mono.error(new IOException("another process is there"));
    Operation.Builder operation =
        Operation.newBuilder()
            .setKind(Operation.Kind.JOIN)
            .addMembers(describe("4@3").setDirectoryId(8));

    check(repeat(operation, 1000), ControlResponse.Status.WAIT, "another process is there");
  }

  /**
   * The target is the catalog's: its members, and with a minus those that leave but still exist.
   */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3     | +1 +2 +3    | DONE     |
          1 2 3     | +1 +2 +4 -3 | PROPOSED | AddLearnerNode 4
          1 2 3 4P  | +1 +2 +4 -3 | WAIT     | has not caught up
          1 2 3 4   | +1 +2 +4 -3 | PROPOSED | AddLearnerNode 3 leaving
          # A member that no longer exists is demoted before any is added, and is removed last.
          1 2 3!    | +1 +2 +4    | PROPOSED | AddLearnerNode 3 leaving
          1 2 3 4P! | +1 +2 +3 +5 | PROPOSED | AddLearnerNode 5 promoting
          1 2 3L! 4 | +1 +2 +4    | PROPOSED | RemoveNode 3
          # Learners that have caught up take the places of voters in one step, all at once.
          1 2 3 4L+     | +1 +2 +4 -3    | PROPOSED | joint 3 leaving 4
          1 2 3! 4L+    | +1 +2 +4 -3    | PROPOSED | joint 3 leaving 4
          # One that restores its snapshot (~) must wait, unless a repair has a quorum without it.
          1 2 3 4L~+    | +1 +2 +4 -3    | WAIT     | member 4 has yet to restore
          1 2 3! 4L~+   | +1 +2 +4 -3    | PROPOSED | joint 3 leaving 4
          1 2! 3 4L~+   | +1 +2 +4 -3    | WAIT     | member 4 has yet to restore
          1 2 3! 4L~+ 5L~+ | +1 +4 +5 -2 -3 | WAIT     | member 4 has yet to restore
          1 2 3! 4L~+ 5L+  | +1 +4 +5 -2 -3 | PROPOSED | joint 2 leaving 3 leaving 4 5
          1 2 3 4L+ 5L  | +1 +4 +5 -2 -3 | WAIT     | member 5 has not caught up
          1 2 3 4L+ 5L+ | +1 +4 +5 -2 -3 | PROPOSED | joint 2 leaving 3 leaving 4 5
          1 2 3 4L+     | +2 +3 +4 -1    | WAIT     | transfer
          1 2L+         | +2 -1          | PROPOSED | joint 1 leaving 2
          1 2 3 4L+ 5L+ | +3 +4 +5 -1 -2 | PROPOSED | joint 1 leaving 2 leaving 4 5
          1 2 3L+       | +2 +3 -1       | WAIT     | transfer
          1 2 3! 4L+    | +3 +4 -1 -2    | REJECTED | would lose the quorum
          # A member is wanted back.
          1 2 3D    | +1 +2 +3    | PROPOSED | UpdateNode 3 promoting
          1 2 3D+ 4 | +1 +2 +3 -4 | PROPOSED | joint 3 4 leaving
          1 2 3R 4  | +1 +2 +3 -4 | REJECTED | was removed
          """)
  void place(
      String members, String target, ControlResponse.Status status, @Nullable String detail) {
    lead(members);

    check(repeat(replacement(target).setKind(Operation.Kind.PLACE), 1000), status, detail);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3 4L 5P | +1 +2 +3 | DONE     |
          1 2 4L      | +1 +2 +4 | WAIT     | has not caught up
          1 2 3 4L+   | +1 +2 +4 | PROPOSED | joint 3 4
          1 2 3 4     | +1 +2 +4 | PROPOSED | joint 3
          1 2 3 4     | +2 +3 +4 | WAIT     | transfer
          1 2 3!      | +1 +3    | REJECTED | would lose the quorum
          1 2 3       | +1 +2 +4 | REJECTED | expected: one of
          1 2 3D      | +1 +2 +3 | REJECTED | is leaving
          """)
  void setVoters(
      String members, String target, ControlResponse.Status status, @Nullable String detail) {
    lead(members);

    check(repeat(replacement(target).setKind(Operation.Kind.SET_VOTERS), 1000), status, detail);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # members | caught up | can be dialled | promoted
          1 2P      | true      | true           | true
          1 2P      | false     | true           | false
          1 2P      | true      | false          | false
          1 2P!     | true      | true           | false
          1 2L      | true      | true           | false
          # One that restores its snapshot (~) waits if the quorum would depend on it.
          1 2P~     | true      | true           | false
          1 3 4! 2P~ | true     | true           | false
          1 3 2P~   | true      | true           | true
          """)
  void promotion(String members, boolean caughtUp, boolean reachable, boolean promoted) {
    lead(members);
    cluster.dial = reachable ? Mono.empty() : Mono.error(new IOException("refused"));
    if (caughtUp) {
      receive(MessageType.MsgAppResp, 2, state.commitIndex);
    }
    for (int i = 0; i < 30; i++) {
      reconfiguration.tick();
    }
    process();

    assertThat(steps).isEqualTo(promoted ? List.of("AddNode 2") : List.of());
  }

  @ParameterizedTest
  @CsvSource({"1 2P~+, true", "1 3 4! 2P~+, false"})
  void aRestoreCountsAsProgressUnlessTheGroupNeedsARepair(String members, boolean progress) {
    lead(members);

    ControlResponse response = repeat(replacement("+2"), 1);

    check(response, ControlResponse.Status.WAIT, "member 2 has yet to restore");
    assertThat(response.getCatchUp() != 0).isEqualTo(progress);
  }

  @ParameterizedTest
  @CsvSource({
    "1 2 3 4L~+,  200000, true",
    "1 2! 3 4L~+, 199999, true",
    "1 2! 3 4L~+, 200000, false"
  })
  void aRestoreBeforeAnExchangeDelaysARepairOnlyForALimitedTime(
      String members, long millis, boolean progress) {
    lead(members);

    ControlResponse response = repeat(replacement("+4 -3"), millis);

    check(response, ControlResponse.Status.WAIT, "member 4 has yet to restore");
    assertThat(response.getCatchUp() != 0).isEqualTo(progress);
  }

  /** A voter with {@code <} responds, but has acknowledged no entry, as during a snapshot. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3<     | REPLACE    | -2    | WAIT     | of the voters [1, 3], only [1] have caught up
          1 2 3<     | REPLACE    | -1    | WAIT     | of the voters [2, 3], only [2] have caught up
          1 2 3<     | SET_VOTERS | +1 +3 | WAIT     | of the voters [1, 3], only [1] have caught up
          1 2 3<     | REPLACE    | -3    | PROPOSED | AddLearnerNode 3 leaving
          1 2 3< 4   | REPLACE    | -2    | PROPOSED | AddLearnerNode 2 leaving
          1 2 3 4< 5< | REPLACE   | -2 -4 | PROPOSED | AddLearnerNode 4 leaving
          1 2 3< 4L+ | REPLACE    | +4 -2 | PROPOSED | joint 2 leaving 4
          """)
  void theQuorumNeverDependsOnAVoterThatLags(
      String members,
      Operation.Kind kind,
      String changes,
      ControlResponse.Status status,
      String detail) {
    lead(members);
    for (int i = 0; i < 30; i++) {
      reconfiguration.tick();
    }

    check(repeat(replacement(changes).setKind(kind), 1000), status, detail);
  }

  @ParameterizedTest
  @CsvSource({"0, 0, PROPOSED", "1, 0, WAIT", "0, 1, WAIT"})
  void aDelayedRequestTakesNoStep(int terms, int changes, ControlResponse.Status status) {
    lead("1 2 3");
    Operation.Builder operation = replacement("+4");
    operation.setTicket(reconfiguration.handle(operation.build()).getTicket());
    operation.getTicketBuilder().setTerm(state.term - terms);
    cluster.configIndex += changes;

    assertThat(reconfiguration.handle(operation.build()).getStatus()).isEqualTo(status);
  }

  @Test
  void oneChangeIsInProgressAtATime() {
    lead("1 2 3");
    repeat(replacement("+4"), 0);
    steps.clear();

    check(repeat(replacement("+5"), 0), ControlResponse.Status.WAIT, "is in progress");
  }

  @Test
  void aFollowerNamesTheLeader() {
    lead("1 2 3");
    state.term++;
    receive(MessageType.MsgHeartbeat, 2, 0);

    ControlResponse response = repeat(replacement("+4"), 0);

    check(response, ControlResponse.Status.WAIT, "the leader is at");
    assertThat(response.getLeaderUrls()).isEqualTo(TestReplica.urls(2).toString());
  }

  private void check(
      ControlResponse response, ControlResponse.Status status, @Nullable String detail) {
    assertThat(response.getStatus()).as(response.getMessage()).isEqualTo(status);
    if (status == ControlResponse.Status.PROPOSED || "transfer".equals(detail)) {
      assertThat(steps).containsExactly(detail);
    } else {
      assertThat(steps).isEmpty();
      assertThat(response.getMessage()).contains(Objects.requireNonNullElse(detail, ""));
    }
  }

  /** Requests a ticket, which must take no step, and repeats the request with it after a pause. */
  private ControlResponse repeat(Operation.Builder operation, long millis) {
    operation.setTicket(reconfiguration.handle(operation.build()).getTicket());
    process();
    assertThat(steps).isEmpty();
    replica.advance(millis);
    ControlResponse response = reconfiguration.handle(operation.build());
    process();
    return response;
  }

  private static Operation.Builder replacement(String changes) {
    Operation.Builder operation = Operation.newBuilder().setKind(Operation.Kind.REPLACE);
    for (String change : changes.split(" ", -1)) {
      MemberRecord.Builder member = describe(change.substring(1));
      if (change.startsWith("+")) {
        operation.addMembers(member);
      } else {
        operation.addRemove(member.getId());
      }
    }
    return operation;
  }

  private static MemberRecord.Builder describe(String member) {
    return MemberRecord.newBuilder()
        .setId(member.charAt(0) - '0')
        .setUrls(TestReplica.urls(member.charAt(member.indexOf('@') + 1) - '0').toString())
        .setVoter(!member.contains("L") && !member.contains("P") && !member.contains("D"))
        .setLeaving(member.contains("D"))
        .setPromoting(member.contains("P"))
        .setPriority(1);
  }

  /** Elects member 1, and lets the other voters acknowledge its first entry. */
  private void lead(String members) {
    Map<MemberId, Member> all = new TreeMap<>();
    Set<MemberId> removed = new TreeSet<>();
    List<ConfChange> founders = new ArrayList<>();
    for (String text : members.split(" ", -1)) {
      MemberRecord stored = describe(text).setDirectoryId(7).build();
      Member member = NativeMemberFormat.toMember(stored);
      if (text.contains("R")) {
        removed.add(member.id());
        continue;
      }
      if (text.contains("!")) {
        cluster.silent.add(member.id());
      }
      if (text.contains("~")) {
        cluster.restoring.add(member.id());
      }
      all.put(member.id(), member);
      ConfChangeType type =
          member.voter()
              ? ConfChangeType.ConfChangeAddNode
              : ConfChangeType.ConfChangeAddLearnerNode;
      founders.add(MemberChanges.change(type, member.id(), stored.toByteString()));
    }
    cluster.members = new Members(all, removed);
    cluster.configIndex = founders.size();
    state.raft.bootstrap(founders);
    process();
    // A leadership transfer needs no pre-vote.
    state.raft.step(
        Message.newBuilder()
            .setType(MessageType.MsgTimeoutNow)
            .setFrom(9)
            .setTo(1)
            .setTerm(1)
            .build());
    process();
    List<MemberId> others = cluster.members.voters().stream().skip(1).toList();
    others.forEach(id -> receive(MessageType.MsgVoteResp, id.value(), 0));
    others.stream()
        .filter(id -> !members.contains(id + "<"))
        .forEach(id -> receive(MessageType.MsgAppResp, id.value(), replica.storage.lastIndex()));
    for (String text : members.split(" ", -1)) {
      if (text.endsWith("+")) {
        receive(MessageType.MsgAppResp, describe(text).getId(), replica.storage.lastIndex());
      }
    }
    assertThat(state.isReadyToLead()).isTrue();
    steps.clear();
  }

  private void receive(MessageType type, long from, long index) {
    state.raft.step(
        Message.newBuilder()
            .setType(type)
            .setFrom(from)
            .setTo(1)
            .setTerm(state.term)
            .setIndex(index)
            .build());
    process();
  }

  private void process() {
    while (state.raft.hasReady()) {
      Ready ready = state.raft.ready();
      state.update(ready);
      replica.storage.append(ready.entries());
      ready.entries().stream()
          .filter(entry -> entry.getType() != EntryType.EntryNormal)
          .forEach(entry -> steps.add(summarize(entry)));
      for (Entry entry : ready.committedEntries()) {
        state.appliedTerm = entry.getTerm();
        // Later changes stay pending, so that the members remain those of the table.
        if (entry.getTerm() == 1) {
          state.raft.applyConfChange(ConfChanges.decode(entry));
        }
      }
      state.raft.advance();
    }
  }

  private String summarize(Entry entry) {
    if (entry.getType() == EntryType.EntryConfChangeV2) {
      Members joint = MemberChanges.apply(NativeMemberFormat.INSTANCE, entry, cluster.members);
      assertThat(joint.outgoing()).isEqualTo(cluster.members.voters());
      return joint.all().values().stream()
          .filter(one -> one.voter() != joint.outgoing().contains(one.id()))
          .map(one -> " " + one.id() + (one.leaving() ? " leaving" : ""))
          .reduce("joint", String::concat);
    }
    ConfChange change = MemberChanges.decode(entry);
    Member member = NativeMemberFormat.INSTANCE.read(change, Members.NONE);
    return change.getType().name().substring("ConfChange".length())
        + " "
        + change.getNodeId()
        + (member != null && member.promoting() ? " promoting" : "")
        + (member != null && member.leaving() ? " leaving" : "");
  }

  private final class Cluster implements Roster, Succession {

    final Set<MemberId> silent = new HashSet<>();
    final Set<MemberId> restoring = new HashSet<>();
    Members members = Members.NONE;
    long configIndex;
    Mono<Void> dial = Mono.empty();

    @Override
    public Members members() {
      return members;
    }

    @Override
    public long configIndex() {
      return configIndex;
    }

    @Override
    public PeerUrls urls(MemberId id) {
      return TestReplica.urls(id.value());
    }

    @Override
    public boolean isActive(MemberId id) {
      return members.all().containsKey(id) && !silent.contains(id);
    }

    @Override
    public boolean isActiveSince(MemberId id, long since) {
      return isActive(id);
    }

    @Override
    public boolean isCampaigning(MemberId id) {
      return false;
    }

    @Override
    public void postponePriorities() {}

    @Override
    public void leave(Set<MemberId> excluded) {
      steps.add("transfer");
    }
  }
}
