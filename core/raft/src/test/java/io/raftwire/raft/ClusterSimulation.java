// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeTransition;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * Simulates a cluster with message loss, delay, reordering and duplication, crashes and
 * configuration changes, all from one seed. Checks Raft's safety properties after each step (paper,
 * figure 3). Even seeds run the extensions of a Raftwire cluster, and odd ones etcd's algorithm.
 */
final class ClusterSimulation {

  private static final int MAX_MESSAGES = 300;

  private final Random random;
  private final List<SimulatedMember> members = new ArrayList<>();
  private final List<Message> network = new ArrayList<>();
  private final boolean async;
  private final boolean extensions;
  private final boolean piggyback;
  private final boolean thrifty;
  private final boolean preVote;
  private final boolean checkQuorum;
  private final boolean stepDownOnRemoval;
  private final int limit;

  // Partitioned from all other members.
  private final Set<Long> isolated = new HashSet<>();
  private boolean calm;

  // The observed history that the safety properties are checked against.
  private final Map<Long, Long> leaders = new HashMap<>();
  private final Map<EntryId, EntryId> predecessors = new HashMap<>();
  private final Map<Long, Long> checksums = new HashMap<>();
  private final Map<Long, EntryId> leaderLogs = new HashMap<>();
  private final Map<String, Long> reads = new HashMap<>();
  private EntryId committed;

  int elections;
  int confirmedReads;
  // How often a pre-candidate has appended the entries that came with a response.
  int fetches;
  int commitNotices;

  ClusterSimulation(long seed) {
    random = new Random(seed);
    async = random.nextBoolean();
    extensions = seed % 2 == 0;
    piggyback = seed % 4 == 0;
    thrifty = seed % 8 == 0;
    preVote = extensions || random.nextBoolean();
    checkQuorum = random.nextBoolean();
    stepDownOnRemoval = random.nextBoolean();
    limit = random.nextBoolean() ? 100 : Integer.MAX_VALUE;
    int voters = 3 + random.nextInt(5);
    Snapshot start =
        Snapshot.newBuilder()
            .setMetadata(
                SnapshotMetadata.newBuilder()
                    .setIndex(1)
                    .setTerm(1)
                    .setConfState(
                        ConfState.newBuilder()
                            .addAllVoters(LongStream.rangeClosed(1, voters).boxed().toList())))
            .build();
    committed = new EntryId(1, 1);
    for (long id = 1; id <= Math.min(7, voters + 2); id++) {
      Snapshot known = id <= voters ? start : Snapshot.getDefaultInstance();
      members.add(new SimulatedMember(id, this, random, known));
    }
  }

  RaftConfig config(long id, MemoryStorage storage, long applied) {
    return RaftConfig.builder(id, storage, random::nextInt)
        .applied(applied)
        // With fewer than four ticks, a leader omits no heartbeat.
        .electionTicks(piggyback ? 4 : 3)
        .asyncStorageWrites(async)
        .preVote(preVote)
        .catchUpByPreVote(extensions)
        .emptyProbes(extensions)
        .piggyback(piggyback)
        .thrifty(thrifty)
        .checkQuorum(checkQuorum)
        .stepDownOnRemoval(stepDownOnRemoval)
        .maxAppendBytes(limit)
        .maxApplyingBytes(limit)
        .maxInflightMessages(1 + random.nextInt(10))
        .build();
  }

  /** Runs one event, then all checks. */
  void step() {
    SimulatedMember member = members.get(random.nextInt(members.size()));
    int event = random.nextInt(100);
    // Deliver in-flight messages first, so that the backlog stays bounded.
    if (event < 48 || network.size() > 40) {
      deliver();
    } else if (event < 78) {
      member.handleReady();
      member.handleAppend();
      if (random.nextBoolean()) {
        member.handleApply();
      }
    } else if (event < 90) {
      member.node.tick();
    } else if (event < 95) {
      // Limit the load to the network's capacity.
      if (calm && random.nextInt(10) > 0) {
        return;
      }
      member.node.propose(ByteString.copyFromUtf8("p" + random.nextInt()));
    } else if (!calm) {
      disturb(member);
    } else if (random.nextInt(10) == 0) {
      // A member added since the last snapshot needs a newer one.
      member.snapshot();
    }
    members.forEach(this::check);
  }

  private void deliver() {
    if (network.isEmpty()) {
      return;
    }
    // Mostly in order.
    int position = calm || random.nextInt(4) > 0 ? 0 : random.nextInt(Math.min(network.size(), 20));
    Message message = network.remove(position);
    boolean lost =
        isolated.contains(message.getTo())
            || isolated.contains(message.getFrom())
            || (!calm && random.nextInt(20) == 0);
    if (message.getType() == MessageType.MsgSnap) {
      member(message.getFrom()).node.reportSnapshot(message.getTo(), !lost);
    }
    if (lost) {
      return;
    }
    if (!calm && random.nextInt(20) == 0) {
      network.add(message);
    }
    SimulatedMember receiver = member(message.getTo());
    EntryId last = receiver.core().log().last();
    StepResult result = receiver.node.step(message);
    if (message.getType() == MessageType.MsgPreVoteResp
        && receiver.core().role().name() != RaftRole.LEADER
        && !last.equals(receiver.core().log().last())) {
      fetches++;
    }
    if (result == StepResult.INVALID_MESSAGE || result == StepResult.LOCAL_MESSAGE) {
      throw new AssertionError(result + " (expected: a correct message): " + message);
    }
  }

  void send(Message message) {
    commitNotices += RawNode.isCommitNotice(message) ? 1 : 0;
    network.add(message);
    if (network.size() > MAX_MESSAGES) {
      Message lost = network.remove(random.nextInt(network.size()));
      if (lost.getType() == MessageType.MsgSnap) {
        member(lost.getFrom()).node.reportSnapshot(lost.getTo(), false);
      }
    }
  }

  private SimulatedMember member(long id) {
    return members.get((int) id - 1);
  }

  private void disturb(SimulatedMember member) {
    switch (random.nextInt(32)) {
      case 0, 1 -> member.crash();
      case 2, 3, 4 -> isolated.add(member.id);
      case 5, 6, 7 -> isolated.clear();
      case 8, 9 -> member.node.transferLeadership(1 + random.nextInt(members.size()));
      case 10 -> member.node.reportUnreachable(1 + random.nextInt(members.size()));
      case 11 -> member.node.forgetLeader();
      case 12, 13, 14 -> member.node.campaign();
      case 15, 16, 17 -> member.snapshot();
      case 18, 19, 20 -> changeMembers(member);
      default -> read(member);
    }
  }

  private void changeMembers(SimulatedMember member) {
    ConfChangeV2.Builder change =
        ConfChangeV2.newBuilder().setTransition(ConfChangeTransition.forNumber(random.nextInt(3)));
    int changes = random.nextInt(4);
    for (int i = 0; i < changes; i++) {
      // Add more often than remove, or the cluster would soon shrink to one member.
      ConfChangeType type =
          random.nextInt(3) > 0
              ? ConfChangeType.ConfChangeAddNode
              : random.nextBoolean()
                  ? ConfChangeType.ConfChangeRemoveNode
                  : ConfChangeType.ConfChangeAddLearnerNode;
      change.addChanges(
          ConfChangeSingle.newBuilder()
              .setType(type)
              .setNodeId(1 + random.nextInt(members.size())));
    }
    member.node.proposeConfChange(changes == 0 ? change.clearTransition().build() : change.build());
  }

  private void read(SimulatedMember member) {
    String context = "r" + reads.size();
    reads.put(context, committed.index());
    member.node.readIndex(ByteString.copyFromUtf8(context));
  }

  /** Checks that a read observes everything committed before it was requested. */
  void checkRead(ReadState read) {
    confirmedReads++;
    long minIndex = reads.get(read.context().toStringUtf8());
    if (read.index() < minIndex) {
      throw new AssertionError(read + " (expected: at least index " + minIndex + ")");
    }
  }

  /** Log matching: entries with the same term and index have the same ones before them. */
  void checkLog(MemoryStorage storage, List<Entry> appended) {
    for (Entry entry : appended) {
      EntryId id = EntryId.of(entry);
      if (id.index() < storage.firstIndex()) {
        continue;
      }
      EntryId before = new EntryId(storage.term(id.index() - 1), id.index() - 1);
      EntryId known = predecessors.putIfAbsent(id, before);
      if (known != null && !known.equals(before)) {
        throw new AssertionError(id + " follows on " + before + " (expected: " + known + ")");
      }
    }
  }

  /** State machine safety: all members apply the same entries. */
  void checkState(long id, long applied, long checksum) {
    Long known = checksums.putIfAbsent(applied, checksum);
    if (known != null && known != checksum) {
      throw new AssertionError(
          id + " has applied something else than others up to index " + applied);
    }
  }

  private void check(SimulatedMember member) {
    RaftCore core = member.core();
    RaftLog log = core.log();
    if (log.committed() > committed.index()) {
      committed = new EntryId(log.term(log.committed()).orElseThrow(), log.committed());
    }
    if (core.role().name() != RaftRole.LEADER) {
      return;
    }
    // Election safety: at most one leader in a term.
    Long known = leaders.putIfAbsent(core.term(), member.id);
    if (known == null) {
      elections++;
      // Leader completeness: it has all that was committed in earlier terms.
      if (log.term(committed.index()).orElse(0) != committed.term()) {
        throw new AssertionError(
            member.id + " leads in term " + core.term() + " (expected: with " + committed + ")");
      }
    } else if (known != member.id) {
      throw new AssertionError(
          member.id + " leads in term " + core.term() + " (expected: only " + known + ")");
    }
    // Leader append-only: it never changes or drops an entry.
    EntryId before = leaderLogs.get(core.term());
    if (before != null && log.term(before.index()).orElse(0) != before.term()) {
      throw new AssertionError(member.id + " has dropped " + before + " while it leads");
    }
    leaderLogs.put(core.term(), log.last());
  }

  long committed() {
    return committed.index();
  }

  /** Stops injecting faults, and returns whether the cluster converges within the given steps. */
  boolean recovers(int steps) {
    calm = true;
    isolated.clear();
    for (int i = 0; i < steps; i++) {
      step();
      if (i % 1000 == 999 && isInAgreement()) {
        return true;
      }
    }
    return false;
  }

  // A leader has committed entries of its own term, and its voters have applied nearly as much.
  private boolean isInAgreement() {
    return members.stream()
        .filter(member -> member.core().role().name() == RaftRole.LEADER)
        .filter(leader -> leader.core().log().last().term() == leader.core().term())
        .filter(leader -> leader.applied() > committed.index() - 20)
        .anyMatch(
            leader ->
                leader.voters().stream()
                    .allMatch(id -> member(id).applied() > leader.applied() - 50));
  }

  /**
   * Returns whether a removed member blocks the election of a leader: it has entries that the
   * others lack, and they have not applied its removal, so they need its vote, which it refuses.
   * etcd's Raft cannot recover from this state.
   */
  boolean isHeldUpByALeaver() {
    return members.stream()
        .filter(leaver -> !leaver.voters().contains(leaver.id))
        .anyMatch(
            leaver ->
                members.stream()
                    .filter(member -> member.voters().contains(member.id))
                    .filter(member -> member.voters().contains(leaver.id))
                    .anyMatch(member -> isAhead(leaver, member)));
  }

  private static boolean isAhead(SimulatedMember one, SimulatedMember other) {
    EntryId last = one.core().log().last();
    EntryId others = other.core().log().last();
    return last.term() > others.term()
        || (last.term() == others.term() && last.index() > others.index());
  }
}
