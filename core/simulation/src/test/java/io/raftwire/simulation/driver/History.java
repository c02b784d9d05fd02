// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.driver.DriverSimulation.Probe;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * What all members of a simulation must agree on. A write counts as acknowledged, and as read, as
 * soon as any member has applied it. No client can know of it earlier.
 */
final class History {

  private record Command(long index, int id) {}

  private record State(int commands, ClusterMembers members) {}

  private record Position(long leaderTerm, long index) {}

  /** The last member that was elected. */
  MemberId leader = MemberId.of(1);

  private final DriverSimulation cluster;
  private final List<Command> commands = new ArrayList<>();
  private final Set<Integer> ids = new HashSet<>();
  private final Set<Integer> refused = new HashSet<>();
  private final NavigableMap<Long, State> states =
      new TreeMap<>(Map.of(0L, new State(0, ClusterMembers.EMPTY)));
  private final Set<Long> termsWithLeader = new HashSet<>();
  private final Map<Position, Long> entryTerms = new HashMap<>();

  History(DriverSimulation cluster) {
    this.cluster = cluster;
  }

  int size() {
    return commands.size();
  }

  long lastCommandIndex() {
    return commands.isEmpty() ? 0 : commands.get(size() - 1).index();
  }

  boolean hasCommandAfter(int id) {
    return ids.stream().anyMatch(other -> other > id);
  }

  long lastIndex() {
    return states.lastKey();
  }

  ClusterMembers members() {
    return states.lastEntry().getValue().members();
  }

  void elected(MemberId id, long term) {
    cluster.check(termsWithLeader.add(term), "%s is the second leader of term %s", id, term);
    cluster.count(Probe.ELECTION, true);
    leader = id;
  }

  void sent(Message message) {
    if (message.getType() == MessageType.MsgApp) {
      for (Entry entry : message.getEntriesList()) {
        entryTerms.put(new Position(message.getTerm(), entry.getIndex()), entry.getTerm());
      }
    }
  }

  /** Returns whether a log has the entry that a MsgAppResp accepts, or a snapshot after it. */
  boolean matchesLeader(LogStorage log, Message response) {
    long index = response.getIndex();
    Long term = entryTerms.get(new Position(response.getTerm(), index));
    return index <= log.lastIndex()
        && (term == null || index < log.firstIndex() || term == log.term(index));
  }

  /** Records the command that a member applies after so many others. */
  void applied(int position, long index, int id) {
    Command command = new Command(index, id);
    if (position == commands.size()) {
      cluster.check(command.index() > lastIndex(), "another member has skipped %s", command);
      cluster.check(ids.add(command.id()), "%s is applied twice", command);
      cluster.check(!refused.contains(id), "%s is applied after its definite failure", command);
      cluster.count(Probe.WRITE, true);
      commands.add(command);
    }
    Command first = commands.get(position);
    cluster.check(command.equals(first), "%s is applied in place of %s", command, first);
  }

  /** Checks the result of a command, which is its position. */
  void acknowledged(int id, int position) {
    cluster.check(
        position < size() && commands.get(position).id() == id,
        "command %s has the result %s of another one",
        id,
        position);
  }

  /** Records that a command has failed, and that its caller may rely on it having no effect. */
  void refused(int id) {
    cluster.check(!ids.contains(id), "command %s has failed definitely, but is applied", id);
    refused.add(id);
  }

  /** Records a member's state after a call of its apply stage. */
  void reached(long index, int applied, ClusterMembers members) {
    cluster.check(
        applied == size() || commands.get(applied).index() > index,
        "a command before %s is lost",
        index);
    if (cluster.founding.mayDifferAt(index)) {
      return;
    }
    ClusterMembers before = members();
    if (index > lastIndex() && !cluster.founding.includes(index) && !members.equals(before)) {
      int voters = members.voters().size();
      cluster.count(Probe.GREW_FROM_ONE_VOTER, before.voters().size() == 1 && voters > 1);
      cluster.count(Probe.SHRANK_TO_ONE_VOTER, before.voters().size() > 1 && voters == 1);
      cluster.count(
          Probe.PROMOTION, before.learners().stream().anyMatch(members.voters()::contains));
      cluster.count(Probe.JOINT, members.isJoint());
      cluster.count(Probe.REMOVED_LEADER, members.isRemoved(leader) && !before.isRemoved(leader));
    }
    State state = new State(applied, members);
    State first = states.computeIfAbsent(index, key -> state);
    cluster.check(state.equals(first), "at index %s, %s differs from %s", index, state, first);
  }
}
