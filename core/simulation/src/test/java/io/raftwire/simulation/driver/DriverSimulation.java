// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.driver;

import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.ConfChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** A cluster of drivers with its network, clients and faults, in virtual milliseconds. */
final class DriverSimulation {

  /** The events without which a series of seeds would prove little. */
  enum Probe {
    WRITE,
    RESULT,
    SHARED_ENTRY,
    SKIPPED_ENTRY,
    REPEATED_IN_LATER_TERM,
    UNKNOWN_AFTER_SNAPSHOT,
    UNKNOWN_AFTER_TIMEOUT,
    DEFINITE_FAILURE,
    FAILED_BY_TERMINATION,
    READ,
    QUERY,
    QUERY_AFTER_WAITING_FOR_APPLY,
    BOOTSTRAP,
    FOUNDED_BY_TWO,
    FOUNDED_AGAIN_AFTER_CRASH,
    INTERRUPTED_FOUNDING,
    ELECTION,
    TRANSFER,
    HUNG_STAGE,
    CRASH_OF_ALL,
    CRASH_IN_SYSTEM_CALL,
    LOST_ENTRIES,
    LOST_COMMIT_INDEX,
    REPLACED_ENTRIES,
    RESTORED_LEADERS_SNAPSHOT,
    SNAPSHOT_IN_FILE,
    SNAPSHOT_IN_MESSAGE,
    SNAPSHOT_DURING_RESTORE,
    SENT_EVICTED_ENTRIES,
    START_WITH_COVERED_ENTRIES,
    START_WITH_COMMIT_BEFORE_SNAPSHOT,
    SKIPPED_BY_DURABLE_STATE,
    GREW_FROM_ONE_VOTER,
    SHRANK_TO_ONE_VOTER,
    PROMOTION,
    JOINT,
    INVALID_CHANGE,
    CHANGE_WITHOUT_QUORUM,
    REMOVED_LEADER,
    STOPPED_AS_REMOVED,
    EMPTIED_DURING_FOUNDING,
    EMPTIED_DURING_CHANGE,
    EMPTIED_BESIDE_DEAD_LEADER,
    EMPTIED_BESIDE_PAUSED_LEADER,
    STOPPED_AS_EMPTIED
  }

  private record Event(long time, long sequence, Runnable action) {}

  private record Link(MemberId from, MemberId to) {}

  private static final int FAULT_MILLIS = 40_000;
  // The driver delays a repeated snapshot by up to 32 s.
  private static final int RECOVERY_MILLIS = 60_000;
  // Far more than a run needs.
  private static final int MAX_EVENTS = 2_000_000;

  final SplittableRandom random;
  final History history = new History(this);
  final Founding founding;
  final Writers writers;
  final LostDisks lostDisks;
  final Map<MemberId, SimulatedMember> processes = new TreeMap<>();
  final boolean piggyback;
  final int catchUpEntries;
  final int lossPercent;
  final int maxDelayMillis;
  final int reorderRarity;
  long now;
  boolean healed;

  private final long seed;
  private final Queue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::time).thenComparingLong(Event::sequence));
  private final Set<Link> broken = new HashSet<>();
  private final Map<Probe, Integer> probes = new EnumMap<>(Probe.class);
  private final int snapshotRarity;
  private long calmUntil;
  private long frequentSnapshotsUntil;
  private int largeCommands;
  private long sequence;
  private Throwable failure;

  DriverSimulation(long seed) {
    this.seed = seed;
    random = new SplittableRandom(seed);
    piggyback = oneIn(2);
    snapshotRarity = oneOf(3, 20, 200);
    catchUpEntries = oneOf(0, 0, 0, 3, 3, 5_000);
    lossPercent = oneOf(0, 2, 10);
    maxDelayMillis = oneOf(2, 20, 100);
    reorderRarity = oneOf(4, 50);
    // These take much time and heap on simulated disks, so they are rare and get a small cluster.
    largeCommands = oneIn(25) ? 10 : 0;
    founding = new Founding(this, largeCommands > 0 ? oneOf(1, 2, 3) : oneOf(1, 1, 2, 3, 3, 5));
    writers = new Writers(this);
    lostDisks = new LostDisks(this);
  }

  /** Returns how often each probe has occurred. */
  Map<Probe, Integer> run() {
    try {
      founding.founders.keySet().forEach(this::launch);
      lostDisks.emptyWithin(3_000);
      repeat(oneOf(100, 400), () -> !healed, () -> write(anyProcess()));
      repeat(300, () -> !healed, () -> anyProcess().read(() -> {}));
      repeat(oneOf(1_500, 4_000), () -> !healed, this::injectFault);
      int changeMillis = largeCommands > 0 ? 50_000 : oneOf(1_000, 5_000, 50_000);
      repeat(changeMillis, () -> !healed, this::changeMembers);
      repeat(1_000, () -> true, () -> processes.values().forEach(SimulatedMember::dial));
      runUntil("the faults end", () -> now >= FAULT_MILLIS, () -> {});
      recover();
      return probes;
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError("raft.seed=" + seed + ", at " + now + " ms", e);
    } finally {
      processes.values().forEach(member -> member.disk.release());
    }
  }

  private void recover() {
    healed = true;
    broken.clear();
    processes.values().forEach(SimulatedMember::start);
    int earlier = writers.lastId;
    runUntil(
        "it commits",
        () ->
            (history.hasCommandAfter(earlier) && !history.members().isJoint()) || isRightlyStuck(),
        () -> write(anyProcess()));
    if (isRightlyStuck()) {
      return;
    }
    runUntil("it converges", () -> remaining().allMatch(this::isCurrent), () -> {});
    Set<MemberId> served = new HashSet<>();
    runUntil(
        "each member serves a read",
        () -> remaining().allMatch(member -> served.contains(member.id)),
        () -> remaining().forEach(member -> member.read(() -> served.add(member.id))));
    served.clear();
    runUntil(
        "each member serves a write",
        () -> remaining().allMatch(member -> served.contains(member.id)),
        () -> remaining().forEach(at -> writers.write(at, false, () -> served.add(at.id))));
    runUntil("each command has an outcome", () -> !writers.isAnyPending(), () -> {});
  }

  // Most such clusters recover too, so they first get the time for that.
  private boolean isRightlyStuck() {
    return now > FAULT_MILLIS + RECOVERY_MILLIS * 9 / 10 && lostDisks.haveLeftNoMajority();
  }

  private Stream<SimulatedMember> remaining() {
    return all(history.members()).stream().map(processes::get);
  }

  private boolean isCurrent(SimulatedMember member) {
    return member.isUp()
        && member.state.applied == history.lastIndex()
        && member.members.equals(history.members());
  }

  // ---- clients and faults ----

  private void write(SimulatedMember at) {
    for (int i = oneOf(1, 1, 1, 4); i > 0; i--) {
      writers.write(at, now > FAULT_MILLIS / 2 && largeCommands-- > 0, () -> {});
    }
  }

  private void injectFault() {
    if (now < calmUntil && !oneIn(4)) {
      return;
    }
    SimulatedMember victim = oneIn(2) ? leader() : anyProcess();
    int millis = oneOf(300, 1_500, 1_500, 3_000, 7_000);
    switch (random.nextInt(17)) {
      case 0, 1 -> crash(victim);
      case 2 -> {
        count(Probe.CRASH_OF_ALL, true);
        processes.values().forEach(this::crash);
      }
      case 3, 4 -> partition(victim, millis);
      case 5 -> victim.saveStallsUntil = now + millis;
      case 6 -> victim.applyStallsUntil = now + millis;
      case 7 -> {
        // The next leader replaces entries that still wait for their write.
        victim.saveStallsUntil = now + 4_500;
        partition(victim, 2_500);
      }
      case 8 ->
          victim
              .driver()
              .transferLeadership()
              .subscribe(
                  null, this::fail, () -> count(Probe.TRANSFER, !victim.id.equals(history.leader)));
      case 9 -> victim.disk.crashSoon(20, () -> crash(victim));
      case 10, 11 -> fallBehindTwice();
      case 12 -> victim.pause(millis);
      case 13 -> lostDisks.emptyWithin(1);
      case 14 -> lostDisks.emptyBesideDeadLeader();
      case 15 -> lostDisks.emptyBesidePausedLeader();
      default -> victim.driver().campaign().subscribe(null, this::refused);
    }
  }

  // A follower gets a second snapshot before it has read the first, unless another fault
  // interferes.
  private void fallBehindTwice() {
    List<SimulatedMember> followers = shuffledFollowers();
    if (followers.size() < 2) {
      return;
    }
    SimulatedMember victim = followers.get(0);
    victim.applyStallsUntil = now + 7_000;
    frequentSnapshotsUntil = now + 6_000;
    calmFor(6_000);
    isolate(victim, 2_500);
    afterUnlessHealed(3_200, () -> isolate(victim, 2_500));
  }

  /** Makes other faults rare, so that one with several steps can unfold. */
  void calmFor(int millis) {
    calmUntil = now + millis;
  }

  void isolate(SimulatedMember victim, int millis) {
    partition(List.of(victim.id), true, true, millis);
  }

  void crash(SimulatedMember victim) {
    victim.crash();
    after(random.nextInt(oneOf(20, 3_000)), victim::start);
  }

  private void partition(SimulatedMember victim, int millis) {
    List<MemberId> side = List.of(victim.id, oneIn(3) ? anyProcess().id : victim.id);
    int direction = random.nextInt(4);
    partition(side, direction != 0, direction != 1, millis);
  }

  private void partition(List<MemberId> side, boolean outbound, boolean inbound, int millis) {
    Set<Link> links = new HashSet<>();
    for (MemberId inside : side) {
      for (MemberId outside : processes.keySet()) {
        if (!side.contains(outside) && outbound) {
          links.add(new Link(inside, outside));
        }
        if (!side.contains(outside) && inbound) {
          links.add(new Link(outside, inside));
        }
      }
    }
    breakLinks(links, millis);
  }

  void disconnect(MemberId one, MemberId other, int millis) {
    breakLinks(new HashSet<>(List.of(new Link(one, other), new Link(other, one))), millis);
  }

  private void breakLinks(Set<Link> links, int millis) {
    broken.addAll(links);
    after(millis, () -> broken.removeAll(links));
  }

  private void changeMembers() {
    if (oneIn(3)) {
      lostDisks.emptyWithin(oneOf(50, 500));
    }
    for (int i = oneOf(1, 1, 2); i > 0; i--) {
      RaftDriver at = anyProcess().driver();
      Mono<Void> proposal =
          oneIn(3)
              ? at.proposeConfChange(ClusterChanges.joint(anyChange(), anyChange()))
              : at.proposeConfChange(anyChange());
      proposal.onErrorComplete(this::isInvalidChange).subscribe(null, this::refused);
    }
  }

  // Some of these are invalid, such as the removal of the last voter or the return of a removed id.
  private ConfChange anyChange() {
    List<MemberId> members = all(history.members());
    MemberId known =
        members.isEmpty() || oneIn(6) ? anyOf(List.copyOf(processes.keySet())) : anyOf(members);
    int kind = random.nextInt(members.size() < 5 ? 0 : 2, 8);
    MemberId id = kind < 2 ? launch(MemberId.of(processes.size() + 1)) : known;
    return switch (kind) {
      case 0, 2, 3 -> ClusterChanges.addVoter(id, urls(id));
      case 1, 4 -> ClusterChanges.addLearner(id, urls(id));
      case 5 -> ClusterChanges.remove(history.leader);
      default -> oneIn(4) ? ClusterChanges.update(id, urls(id)) : ClusterChanges.remove(id);
    };
  }

  boolean isInvalidChange(Throwable error) {
    count(Probe.INVALID_CHANGE, error instanceof IllegalArgumentException);
    return error instanceof IllegalArgumentException || isRefusedForItsQuorum(error);
  }

  private boolean isRefusedForItsQuorum(Throwable error) {
    boolean refused =
        error instanceof IllegalStateException && error.getMessage().contains("lose the quorum");
    count(Probe.CHANGE_WITHOUT_QUORUM, refused);
    return refused;
  }

  private MemberId launch(MemberId id) {
    processes.put(id, new SimulatedMember(id, this));
    processes.get(id).start();
    if (now > 0 && oneIn(4)) {
      crash(processes.get(id)); // So the cluster may need a member that has yet to start.
    }
    return id;
  }

  SimulatedMember leader() {
    return processes.get(history.leader);
  }

  List<SimulatedMember> shuffledFollowers() {
    List<SimulatedMember> followers = new ArrayList<>(remaining().toList());
    followers.remove(leader());
    Collections.shuffle(followers, new Random(random.nextLong()));
    return followers;
  }

  SimulatedMember anyProcess() {
    List<MemberId> members = all(history.members());
    return processes.get(
        anyOf(members.isEmpty() || oneIn(5) ? List.copyOf(processes.keySet()) : members));
  }

  private static List<MemberId> all(ClusterMembers members) {
    List<MemberId> all = new ArrayList<>(members.voters());
    all.addAll(members.learners());
    return all;
  }

  static PeerUrls urls(MemberId id) {
    return PeerUrls.of("http://member" + id + ":2380");
  }

  boolean isSnapshotDue() {
    return oneIn(now < frequentSnapshotsUntil ? 2 : snapshotRarity);
  }

  boolean isBroken(MemberId from, MemberId to) {
    return broken.contains(new Link(from, to));
  }

  // ---- time, chance and checks ----

  void after(long millis, Runnable action) {
    events.add(new Event(now + millis, sequence++, action));
  }

  void afterUnlessHealed(long millis, Runnable fault) {
    after(
        millis,
        () -> {
          if (!healed) {
            fault.run();
          }
        });
  }

  private void repeat(int maxMillis, BooleanSupplier condition, Runnable action) {
    after(
        random.nextInt(maxMillis),
        () -> {
          if (condition.getAsBoolean()) {
            action.run();
            repeat(maxMillis, condition, action);
          }
        });
  }

  private void runUntil(String goal, BooleanSupplier reached, Runnable attempt) {
    for (long deadline = now + RECOVERY_MILLIS; !reached.getAsBoolean(); ) {
      check(now < deadline, "timed out before %s, with %s", goal, history.members());
      attempt.run();
      for (long end = now + 500; now < end && failure == null; ) {
        Event event = events.remove();
        now = event.time();
        event.action().run();
        check(sequence < MAX_EVENTS, "the members exchange messages in a loop, or a task spins");
      }
      if (failure != null) {
        throw new AssertionError(failure);
      }
    }
  }

  boolean oneIn(int n) {
    return random.nextInt(n) == 0;
  }

  int oneOf(int... values) {
    return values[random.nextInt(values.length)];
  }

  private <T> T anyOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  void count(Probe probe, boolean occurred) {
    if (occurred) {
      probes.merge(probe, 1, Integer::sum);
    }
  }

  // An exception would only terminate the driver that has called.
  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a new dependency.
  void check(boolean condition, String format, Object... arguments) {
    if (!condition) {
      fail(new AssertionError(format.formatted(arguments)));
    }
  }

  /** Accepts the errors with which a correct driver may fail a request. */
  void refused(Throwable error) {
    Throwable cause = error.getCause();
    if (!(cause instanceof MemberRemovedException || SimulatedMember.isLostLog(cause))) {
      fail(error);
    }
  }

  void fail(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
  }
}
