// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Move.Cause;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.HostFacts.State;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.HostRemoval;
import io.raftwire.raft.node.internal.runtime.ReplicaSize;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the replicas go, as pure functions of the catalog and the facts about the hosts.
 * The models are CockroachDB's allocator and TiKV's placement driver.
 *
 * <p>A plan has five parts, in the order of their urgency:
 *
 * <ol>
 *   <li>A group that lacks a replica, or has one on a dead host, gets a new one.
 *   <li>The replicas of a host that is being removed go elsewhere.
 *   <li>A replica leaves a zone if another zone has at least two fewer of its group.
 *   <li>A replica leaves a host that is short of space, unless that undoes 3.
 *   <li>A replica leaves a host if another host has at least two fewer, unless that undoes 3.
 * </ol>
 *
 * <p>A replica goes only to a host that has no {@link Refusal} for it. Among those, it goes to the
 * zone that has the fewest of its group, and there to the host that has the fewest of all groups.
 * Parts 3 to 5 move no pinned group, and 3 and 5 only healthy ones. Each move of 3 and 5 lowers a
 * sum of squares, of the replicas per zone or per host, so the plan comes to rest. A host that is
 * only down keeps its replicas, so a restart moves nothing. A move waits until its group's size is
 * known.
 */
public final class Planner {

  /** How many new replicas may be catching up on a host before a further move to it waits. */
  private static final int MAX_INCOMING = 4;

  /** The same for a repair, which shortens the time in which a group is at risk. */
  private static final int MAX_INCOMING_REPAIRS = 32;

  /** A plan ends after this many moves that wait for their turn. It lists as many obstacles. */
  public static final int MAX_WAITING = 100;

  private static final int MAX_REFUSALS = 10;
  private static final int ANY_CROWD = Integer.MAX_VALUE;

  /**
   * How many large snapshots a tight volume holds beside those that they replace: one that is being
   * written, and one whose predecessor is being deleted.
   */
  private static final int CONCURRENT_SNAPSHOTS = 2;

  /** Why a host may not take a replica. */
  private enum Refusal {
    DOWN("is down"),
    LEAVING("is being removed"),
    NO_SPACE("is short of disk space"),
    OLD_VERSION("has an older application version"),
    TOO_SMALL("has too little disk space for it"),
    SUSPECT("has failed recently"),
    RESTORING("is restoring a backup"),
    CUT_OFF("cannot reach another host of the group"),
    STALLED("has a new replica that makes no progress");

    private final String text;

    Refusal(String text) {
      this.text = text;
    }

    String of(Host host) {
      return "host " + host.facts.id() + " " + text;
    }
  }

  /** What a group accepts once no host without a refusal is left for it. */
  private enum Urgency {
    ORDINARY,
    /** Another group's stalled replica may be that group's own fault. */
    REMOVAL,
    /** A replica with a poor link is better than none. */
    REPAIR,
    /** A replica on a suspect or restoring host is also better than no group. */
    CREATION
  }

  /**
   * The hosts of a new group.
   *
   * @param refusals why each host that was left out may not take a replica, if it may not
   */
  public record Choice(List<MemberId> hosts, List<String> refusals) {}

  /**
   * The groups of a backup that a host may restore now.
   *
   * @param obstacle why it may not restore another one; empty if there is none
   */
  public record Admission(List<Long> groups, Optional<String> obstacle) {}

  /**
   * What should happen next.
   *
   * @param moves the running moves, and then the next ones
   * @param starts those of the next moves that start now
   */
  public record Plan(List<Move> moves, List<Start> starts) {}

  /** A move that is valid only while its group has the given revision. */
  public record Start(Move move, long revision) {}

  /** A host, with the replicas that it has once the moves planned so far are complete. */
  private static final class Host {
    final HostFacts facts;
    final Zone zone;
    final List<Group> movable = new ArrayList<>();
    int replicas;
    int incoming;
    // The bytes of the replicas that have yet to arrive, and of the largest ones in rising order.
    long incomingBytes;
    final long[] largest = new long[CONCURRENT_SNAPSHOTS];
    boolean givesReplica;
    // Such a move cannot commit if this host is too full to store entries, so it holds up no other.
    boolean givesDegradedReplica;
    boolean hasStalledReplica;
    boolean isIsolated;

    Host(HostFacts facts, Zone zone) {
      this.facts = facts;
      this.zone = zone;
    }

    void add(Group group, boolean isIncoming) {
      replicas++;
      if (group.bytes > largest[0]) {
        largest[0] = group.bytes;
        Arrays.sort(largest);
      }
      incomingBytes += isIncoming ? group.bytes + group.storeBytes : 0;
    }

    /** Returns why this host may not take a replica of a group, or null if it may. */
    @Nullable Refusal refusal(Group group) {
      return refusal(group, Urgency.ORDINARY);
    }

    @Nullable Refusal refusal(Group group, Urgency urgency) {
      if (!facts.isUp()) {
        return Refusal.DOWN;
      } else if (facts.removal() != null) {
        return Refusal.LEAVING;
      } else if (facts.state() == State.SHORT_OF_SPACE) {
        return Refusal.NO_SPACE;
      } else if (facts.version() < group.version) {
        return Refusal.OLD_VERSION;
      }
      // Without space for its next snapshots, the host could not compact its log.
      long snapshots = Math.max(0, group.bytes - largest[0]);
      for (long bytes : largest) {
        snapshots += bytes;
      }
      if (incomingBytes + group.bytes + snapshots > facts.spareBytes()) {
        return Refusal.TOO_SMALL;
      }
      if (facts.state() != State.LIVE && urgency != Urgency.CREATION) {
        return facts.state() == State.SUSPECT ? Refusal.SUSPECT : Refusal.RESTORING;
      } else if (urgency.compareTo(Urgency.REPAIR) >= 0) {
        return null;
      }
      for (Host other : group.hosts) {
        if (other.facts.stays() && !facts.isLinkedTo(other.facts)) {
          return Refusal.CUT_OFF;
        }
      }
      if (isIsolated) {
        return Refusal.CUT_OFF;
      }
      return hasStalledReplica && urgency == Urgency.ORDINARY ? Refusal.STALLED : null;
    }
  }

  private static final class Zone {
    final List<Host> hosts = new ArrayList<>();
  }

  private static final class Group {
    final GroupRecord stored;
    // The hosts of its voters, and then those of its joining members.
    final List<Host> hosts;
    final long bytes;
    final long storeBytes;
    final boolean hasSize;
    // The highest application version that its commands may have.
    int version = Integer.MAX_VALUE;
    boolean planned;

    Group(GroupRecord stored, ReplicaSize size) {
      this.stored = stored;
      this.hosts = new ArrayList<>(stored.getReplicas());
      this.bytes = Math.max(0, size.snapshotBytes());
      this.storeBytes = size.storeBytes();
      this.hasSize = size.isKnown();
    }

    boolean mayMove() {
      return !planned && stored.getVersion() == 0 && !stored.getPinned() && hasSize;
    }

    boolean runsOnAllHosts() {
      return hosts.stream().allMatch(host -> host.facts.runs(stored.getGroup()));
    }

    boolean hasStalledOn(Host host) {
      return stored.getStalledList().stream()
          .anyMatch(member -> GroupRecords.hostOf(member).equals(host.facts.id()));
    }

    /** Returns the number of its replicas in a zone, apart from one that moves. */
    int countIn(Zone zone, @Nullable Host from) {
      int count = 0;
      for (Host host : hosts) {
        count += host.zone.equals(zone) && !host.equals(from) ? 1 : 0;
      }
      return count;
    }
  }

  /** The last of a chain of moves, in which each host passes a replica on to the next. */
  private record Hop(Group group, Host from, Host to, @Nullable Hop previous) {

    List<Hop> chain() {
      List<Hop> chain = previous == null ? new ArrayList<>() : previous.chain();
      chain.add(this);
      return chain;
    }
  }

  private final Map<Long, Host> hosts = new LinkedHashMap<>();
  private final Map<Object, Zone> zones = new LinkedHashMap<>();
  private final List<Move> moves = new ArrayList<>();
  private final List<Start> starts = new ArrayList<>();
  private int waiting;
  private int blocked;

  private Planner(List<HostFacts> facts) {
    facts.forEach(this::add);
  }

  /**
   * Chooses the hosts of a new group, or fewer if too few may take a replica.
   *
   * @param replicasOn returns the number of replicas that a host has
   */
  public static Choice place(int count, List<HostFacts> facts, ToIntFunction<MemberId> replicasOn) {
    Planner planner = new Planner(facts);
    Collection<Host> all = planner.hosts.values();
    all.forEach(host -> host.replicas = replicasOn.applyAsInt(host.facts.id()));
    // An isolated first host would exclude the healthy ones, and draw a majority to its side.
    List<HostFacts> up = facts.stream().filter(HostFacts::isUp).toList();
    for (Host host : all) {
      host.isIsolated = 2 * up.stream().filter(host.facts::isLinkedTo).count() < up.size();
    }
    Group group = new Group(GroupRecord.getDefaultInstance(), ReplicaSize.EMPTY);
    // A few hosts with a newer version must not draw all new groups during a rolling update.
    group.version = 0;
    int[] versions =
        all.stream()
            .filter(host -> host.refusal(group) == null)
            .mapToInt(host -> host.facts.version())
            .sorted()
            .toArray();
    int rank = Math.min(versions.length - count, Math.floorDiv(versions.length - 1, 2));
    group.version = rank < 0 ? 0 : versions[rank];
    planner.fill(group, count);
    return new Choice(
        group.hosts.stream().map(host -> host.facts.id()).toList(), planner.refusals(group));
  }

  /**
   * Returns the next moves.
   *
   * @param sizeOf returns the size of a group's replica
   * @param balances whether the numbers of replicas per host are evened out
   */
  public static Plan plan(
      Collection<GroupRecord> groups,
      LongFunction<ReplicaSize> sizeOf,
      List<HostFacts> facts,
      boolean balances) {
    Planner planner = new Planner(facts);
    List<Group> all = planner.count(groups, sizeOf);
    planner.forEach(all, planner::repair);
    planner.forEach(all, planner::drain);
    planner.forEach(all, planner::spread);
    planner.hosts.values().forEach(host -> planner.relieve(host, all));
    if (balances) {
      planner.balance();
    }
    return new Plan(planner.moves, planner.starts);
  }

  /**
   * Returns the groups, given their sizes by id, that a host may restore at once.
   *
   * @param sizeOf as in {@link #plan}
   */
  public static Admission admit(
      Collection<GroupRecord> groups,
      LongFunction<ReplicaSize> sizeOf,
      List<HostFacts> facts,
      MemberId restoring,
      Map<Long, Long> sizes) {
    Planner planner = new Planner(facts);
    planner.count(groups, sizeOf);
    Host host = planner.hostOf(restoring.value());
    List<Long> admitted = new ArrayList<>();
    Refusal first = null;
    for (Map.Entry<Long, Long> size : sizes.entrySet()) {
      // A backup has only the snapshot, and a store may take as much again.
      Group group =
          new Group(
              GroupRecord.getDefaultInstance(), new ReplicaSize(size.getValue(), size.getValue()));
      group.version = 0;
      Refusal refusal = host.refusal(group, Urgency.CREATION);
      if (refusal == null) {
        admitted.add(size.getKey());
        host.add(group, true);
      }
      first = first != null ? first : refusal;
    }
    return new Admission(admitted, Optional.ofNullable(first).map(refusal -> refusal.of(host)));
  }

  private void fill(Group group, int count) {
    for (Host next;
        group.hosts.size() < count
            && (next = target(group, null, ANY_CROWD, Urgency.CREATION)) != null; ) {
      group.hosts.add(next);
    }
  }

  private void forEach(List<Group> groups, Predicate<Group> part) {
    for (Group group : groups) {
      if (!group.planned && waiting < MAX_WAITING) {
        group.planned = part.test(group);
      }
    }
  }

  // ---- the present state

  private Host add(HostFacts facts) {
    Host host = new Host(facts, zones.computeIfAbsent(facts.failureDomain(), key -> new Zone()));
    hosts.put(facts.id().value(), host);
    host.zone.hosts.add(host);
    return host;
  }

  private Host hostOf(long member) {
    long id = member & RaftHost.MAX_ID;
    Host host = hosts.get(id);
    // The catalog may have gained a host since the facts were collected.
    return host != null ? host : add(HostFacts.unknown(MemberId.of(id)));
  }

  private List<Host> hostsOf(List<Long> members) {
    return members.stream().map(this::hostOf).toList();
  }

  private List<Group> count(Collection<GroupRecord> groups, LongFunction<ReplicaSize> sizeOf) {
    List<Group> all = new ArrayList<>();
    for (GroupRecord group : groups) {
      if (group.getClusterId() != 0) {
        all.add(count(new Group(group, sizeOf.apply(group.getGroup()))));
      }
    }
    return all;
  }

  private Group count(Group group) {
    GroupRecord stored = group.stored;
    for (int i = 0; i < stored.getVotersCount(); i++) {
      group.hosts.add(hostOf(stored.getVoters(i)));
    }
    if (stored.getVersion() != 0) {
      group.hosts.addAll(hostsOf(stored.getJoiningList()));
      listRunning(group);
    }
    for (int i = 0; i < group.hosts.size(); i++) {
      Host host = group.hosts.get(i);
      host.add(group, i >= stored.getVotersCount());
      group.version = Math.min(group.version, host.facts.version());
    }
    return group;
  }

  private void listRunning(Group group) {
    List<Host> joining = hostsOf(group.stored.getJoiningList());
    List<Host> leaving = hostsOf(group.stored.getLeavingList());
    String noQuorum = noQuorum(group);
    for (int i = 0; i < Math.max(joining.size(), leaving.size()); i++) {
      Host to = i < joining.size() ? joining.get(i) : null;
      Host from = i < leaving.size() ? leaving.get(i) : null;
      String obstacle = noQuorum;
      // Groups that have stopped would otherwise keep all others from moving to this host.
      if (to != null && noQuorum == null) {
        to.incoming += group.hasStalledOn(to) ? 0 : 1;
        to.hasStalledReplica |= group.hasStalledOn(to);
        obstacle = cannotCatchUp(group, to);
      }
      if (from != null && obstacle == null) {
        from.givesReplica |= group.runsOnAllHosts();
        from.givesDegradedReplica |= !group.runsOnAllHosts();
      }
      // The plan does not change for this obstacle, because another restore would take as long.
      if (obstacle == null
          && to != null
          && to.facts.stalledGroups().contains(group.stored.getGroup())) {
        obstacle =
            "the new replica is slow to restore, or hangs; see the log of host " + to.facts.id();
      }
      moves.add(move(group, from, to, true, obstacle));
    }
  }

  private @Nullable String noQuorum(Group group) {
    Predicate<MemberId> runs = id -> hostOf(id.value()).facts.runs(group.stored.getGroup());
    return GroupRecords.health(group.stored, runs) != GroupHealth.STOPPED
        ? null
        : "the group has no quorum; start its hosts and replicas, or force it";
  }

  /** Returns why a replica that was given to a host does not catch up, or null. */
  private static @Nullable String cannotCatchUp(Group group, Host host) {
    if (!host.facts.isUp() || host.facts.state() == State.SHORT_OF_SPACE) {
      return (host.facts.isUp() ? Refusal.NO_SPACE : Refusal.DOWN).of(host);
    } else if (isTooSmall(group, host)) {
      return Refusal.TOO_SMALL.of(host);
    } else if (!host.facts.runs(group.stored.getGroup())) {
      return "the new replica has stopped; see the log of host " + host.facts.id();
    }
    return group.hasStalledOn(host) ? "no progress: " + group.stored.getObstacle() : null;
  }

  // A replica that has arrived leaves at least its own size, if it was planned with the right one.
  // While it restores a store, the snapshot beside it has taken that space too.
  private static boolean isTooSmall(Group group, Host host) {
    long needed = group.hasStalledOn(host) ? group.bytes : group.bytes - group.storeBytes;
    return host.facts.isUp() && group.bytes > 0 && needed > host.facts.spareBytes();
  }

  private List<String> refusals(Group group) {
    List<String> found = new ArrayList<>();
    for (Host host : hosts.values()) {
      Refusal refusal = group.hosts.contains(host) ? null : host.refusal(group);
      if (refusal != null && found.size() < MAX_REFUSALS) {
        found.add(refusal.of(host));
      }
    }
    return found;
  }

  // ---- the five parts; the first three return whether they have planned a move for the group

  private boolean repair(Group group) {
    return group.hosts.size() < group.stored.getReplicas()
        ? replace(group, null)
        : replaceFirst(group, host -> host.facts.state() == State.DEAD || isGivenUp(group, host));
  }

  /** Returns whether a joining replica cannot catch up, and is planned anew. */
  private boolean isGivenUp(Group group, Host host) {
    // A host that restarts keeps the replica, unless its leader has found that it takes too long.
    if (group.stored.getJoiningCount() == 0
        || !(host.facts.isUp() || group.hasStalledOn(host))
        || cannotCatchUp(group, host) == null) {
      return false;
    }
    // A replica that only balances stays with its obstacle unless it does not fit, since the next
    // plan would choose the same host again, without end.
    Host former = formerHost(group);
    boolean relieves = former != null && former.facts.needsSpace();
    return need(group, host) != null
        || ((relieves || isTooSmall(group, host)) && !group.stored.getPinned());
  }

  /** Returns why a group must not wait for its new replica on a host, or null if it may. */
  private @Nullable Cause need(Group group, Host to) {
    GroupRecord stored = group.stored;
    List<HostFacts> all = GroupRecords.members(stored).map(id -> hostOf(id).facts).toList();
    // A new replica that was given up is leaving too, but has never voted.
    List<Host> former = hostsOf(GroupRecords.formerVoters(stored));
    long places =
        stored.getVotersCount() + former.stream().filter(h -> !group.hasStalledOn(h)).count();
    // An operator's additional replica waits for its host. The successor of a lost voter does not.
    boolean mayRedirect = !stored.getPinned() || stored.getLostVoters() > 0;
    if (all.stream().anyMatch(host -> host.state() == State.DEAD)
        || (places < stored.getReplicas() && mayRedirect)) {
      return Cause.REPAIR;
    }
    long id = to.facts.id().value();
    return all.stream()
            .map(HostFacts::removal)
            .anyMatch(removal -> removal != null && removal.getSuccessor() != id)
        ? Cause.REMOVAL
        : null;
  }

  private boolean drain(Group group) {
    return replaceFirst(group, host -> host.facts.removal() != null);
  }

  private boolean spread(Group group) {
    if (!group.mayMove() || !group.runsOnAllHosts()) {
      return false;
    }
    Host from = null;
    int crowd = 0;
    for (Host host : group.hosts) {
      int others = group.countIn(host.zone, host);
      if (from == null || others > crowd || (others == crowd && host.replicas > from.replicas)) {
        from = host;
        crowd = others;
      }
    }
    Host to = crowd == 0 ? null : target(group, from, crowd - 1, Urgency.ORDINARY);
    if (to != null) {
      schedule(group, from, to);
      return true;
    }
    for (Host host : group.hosts) {
      host.movable.add(group);
    }
    return false;
  }

  // One replica at a time, besides one of a degraded group, because only the next report shows
  // whether that has been enough.
  private void relieve(Host from, List<Group> all) {
    if (!from.facts.needsSpace() || from.givesReplica) {
      return;
    }
    // Also a group with a host that is down: it refuses commands, since its quorum needs this one.
    List<Group> candidates =
        all.stream()
            .filter(group -> group.hosts.contains(from) && group.bytes > 0)
            .filter(group -> group.mayMove() && noQuorum(group) == null)
            .filter(group -> !from.givesDegradedReplica || group.runsOnAllHosts())
            .sorted(Comparator.comparingLong(group -> -group.bytes))
            .toList();
    for (Group group : candidates) {
      Host to = target(group, from, group.countIn(from.zone, from), Urgency.ORDINARY);
      if (to != null) {
        group.planned = true;
        schedule(group, from, to);
        return;
      }
    }
  }

  private void balance() {
    // No chain of moves from these hosts leads to one that has at least two fewer replicas.
    Set<Host> balanced = new HashSet<>();
    while (waiting < MAX_WAITING) {
      Optional<Host> fullest =
          hosts.values().stream()
              .filter(host -> !balanced.contains(host))
              .max(Comparator.comparingInt(host -> host.replicas));
      if (fullest.isEmpty()) {
        return;
      }
      List<Hop> chain = findChain(fullest.get(), balanced);
      // A part of a chain gains nothing, and the next plan might undo it.
      boolean starts = chain.stream().allMatch(hop -> hop.to().incoming < MAX_INCOMING);
      for (Hop hop : chain) {
        hop.group().planned = true;
        schedule(hop.group(), hop.from(), hop.to(), starts);
      }
    }
  }

  /**
   * Returns the shortest chain of moves from a host to one that has at least two fewer replicas. It
   * has one move, unless the zones forbid that. If there is none, all hosts on the way are
   * balanced.
   */
  private List<Hop> findChain(Host source, Set<Host> balanced) {
    Map<Zone, List<Host>> unreached = new LinkedHashMap<>();
    hosts.values().stream()
        .filter(host -> host.facts.state() == State.LIVE && host.facts.stays())
        .filter(host -> !balanced.contains(host))
        .filter(host -> !host.equals(source))
        .forEach(host -> unreached.computeIfAbsent(host.zone, key -> new ArrayList<>()).add(host));
    Map<Host, Hop> reached = new HashMap<>();
    Queue<Host> next = new ArrayDeque<>(List.of(source));
    for (Host from; (from = next.poll()) != null; ) {
      List<Hop> hops = hopsFrom(from, reached.get(from), unreached);
      Optional<Hop> best = hops.stream().min(Comparator.comparingInt(hop -> hop.to().replicas));
      if (best.isPresent() && best.get().to().replicas <= source.replicas - 2) {
        return best.get().chain();
      }
      for (Hop hop : hops) {
        reached.put(hop.to(), hop);
        next.add(hop.to());
      }
    }
    balanced.add(source);
    balanced.addAll(reached.keySet());
    return List.of();
  }

  /** Returns one move to each unreached host that can take a replica, which is then reached. */
  private static List<Hop> hopsFrom(
      Host from, @Nullable Hop previous, Map<Zone, List<Host>> unreached) {
    List<Group> used =
        previous == null ? List.of() : previous.chain().stream().map(Hop::group).toList();
    List<Hop> hops = new ArrayList<>();
    for (Map.Entry<Zone, List<Host>> zone : unreached.entrySet()) {
      List<Host> targets = zone.getValue();
      for (int i = 0; i < from.movable.size() && !targets.isEmpty(); i++) {
        Group group = from.movable.get(i);
        if (group.countIn(zone.getKey(), from) <= group.countIn(from.zone, from)
            && !group.planned
            && !used.contains(group)) {
          Predicate<Host> takes = to -> !group.hosts.contains(to) && to.refusal(group) == null;
          targets.stream()
              .filter(takes)
              .forEach(to -> hops.add(new Hop(group, from, to, previous)));
          targets.removeIf(takes);
        }
      }
    }
    return hops;
  }

  // ---- single moves

  private boolean replaceFirst(Group group, Predicate<Host> mustLeave) {
    // A group takes one new replica at a time, so its voters wait while a member is joining.
    int first = group.stored.getJoiningCount() == 0 ? 0 : group.stored.getVotersCount();
    for (int i = first; i < group.hosts.size(); i++) {
      if (mustLeave.test(group.hosts.get(i)) && replace(group, group.hosts.get(i))) {
        return true;
      }
    }
    return false;
  }

  /** Plans a new replica, in the place of the one on a host unless that is null. */
  private boolean replace(Group group, @Nullable Host from) {
    HostRemoval removal = from == null ? null : from.facts.removal();
    Host to = removal == null ? null : hosts.get(removal.getSuccessor());
    String obstacle = noQuorum(group);
    if (to != null && to.facts.stays() && !group.hosts.contains(to)) {
      // The operator has chosen this host, so there is no other.
      Refusal refusal = to.refusal(group, Urgency.REPAIR);
      obstacle = obstacle != null || refusal == null ? obstacle : refusal.of(to);
    } else if (obstacle == null) {
      to = successor(group, from);
      if (to == null && !(removal != null && removal.getAllowsFewer() && hasAllHosts(group))) {
        List<String> refusals = blocked < MAX_WAITING ? refusals(group) : List.of();
        obstacle =
            refusals.isEmpty()
                ? "no live host lacks this group; start or add one"
                : "no live host may take this replica: " + String.join(", ", refusals);
      }
    } else {
      to = null;
    }
    if (obstacle == null && to != null && !group.hasSize) {
      obstacle = "the leader of the group has yet to report its size to this host";
    }
    if (obstacle == null) {
      schedule(group, from, to);
    } else if (blocked++ < MAX_WAITING) {
      moves.add(move(group, from, to, false, obstacle));
    }
    // A group that cannot be repaired for want of hosts may still have to leave one.
    return obstacle == null || removal != null;
  }

  /** Returns the host that should take the place of another one, or null if the group must wait. */
  private @Nullable Host successor(Group group, @Nullable Host from) {
    Cause cause = cause(group, from);
    Host former = formerHost(group);
    if (from != null && former != null) {
      // The replica that was to leave is better than one in a more crowded zone.
      Host to = target(group, from, group.countIn(former.zone, from), Urgency.ORDINARY);
      return to == null && (cause != Cause.BALANCE || isTooSmall(group, from)) ? former : to;
    } else if (from != null && cause != Cause.REPAIR) {
      // A group that has all its replicas waits for a host that keeps them spread, if there is one.
      int min =
          hosts.values().stream()
              .filter(host -> host.facts.stays() && !group.hosts.contains(host))
              .mapToInt(host -> group.countIn(host.zone, from))
              .min()
              .orElse(0);
      return target(group, from, Math.max(min, group.countIn(from.zone, from)), Urgency.REMOVAL);
    }
    return target(group, from, ANY_CROWD, Urgency.REPAIR);
  }

  /** Returns a host that still runs the replica that a joining one was to replace, or null. */
  private @Nullable Host formerHost(Group group) {
    return hostsOf(GroupRecords.formerVoters(group.stored)).stream()
        .filter(host -> group.stored.getJoiningCount() > 0 && !group.hosts.contains(host))
        .filter(host -> host.facts.stays())
        .filter(host -> host.facts.runs(group.stored.getGroup()))
        .findFirst()
        .orElse(null);
  }

  private boolean hasAllHosts(Group group) {
    List<Host> staying = hosts.values().stream().filter(host -> host.facts.stays()).toList();
    return !staying.isEmpty() && group.hosts.containsAll(staying);
  }

  /** Returns the best host without any refusal, or else the best one that the urgency accepts. */
  private @Nullable Host target(Group group, @Nullable Host from, int maxCrowd, Urgency urgency) {
    Host good = best(group, from, maxCrowd, Urgency.ORDINARY);
    return good != null || urgency == Urgency.ORDINARY
        ? good
        : best(group, from, maxCrowd, urgency);
  }

  /** Returns the best host for a replica, in a zone that has at most a number of the others. */
  private @Nullable Host best(Group group, @Nullable Host from, int maxCrowd, Urgency urgency) {
    Host best = null;
    int bestCrowd = maxCrowd;
    // Two hosts whose new replicas make no progress would otherwise take turns for ever.
    boolean mustRun = from != null && from.facts.stays();
    // A host that has stalled earlier is still better than one that is down or full now.
    long id = group.stored.getGroup();
    boolean avoidsStalled =
        from != null
            && from.facts.stays()
            && from.facts.runs(id)
            && from.facts.state() != State.SHORT_OF_SPACE;
    for (Zone zone : zones.values()) {
      int crowd = group.countIn(zone, from);
      for (int i = 0; i < zone.hosts.size() && crowd <= bestCrowd; i++) {
        Host host = zone.hosts.get(i);
        if ((best == null || crowd < bestCrowd || host.replicas < best.replicas)
            && !group.hosts.contains(host)
            && host.refusal(group, urgency) == null
            && (!mustRun || host.facts.runs(id))
            && !(avoidsStalled && group.hasStalledOn(host))) {
          best = host;
          bestCrowd = crowd;
        }
      }
    }
    return best;
  }

  private void schedule(Group group, @Nullable Host from, @Nullable Host to) {
    int limit = cause(group, from) == Cause.REPAIR ? MAX_INCOMING_REPAIRS : MAX_INCOMING;
    schedule(group, from, to, to == null || to.incoming < limit);
  }

  private void schedule(Group group, @Nullable Host from, @Nullable Host to, boolean startsNow) {
    Move move = move(group, from, to, false, null);
    moves.add(move);
    if (startsNow) {
      starts.add(new Start(move, group.stored.getRevision()));
    } else {
      waiting++;
    }
    if (from != null) {
      from.replicas--;
      from.givesReplica = true;
    }
    if (to != null) {
      to.add(group, true);
      to.incoming += startsNow ? 1 : 0;
    }
  }

  private Move move(
      Group group,
      @Nullable Host from,
      @Nullable Host to,
      boolean running,
      @Nullable String obstacle) {
    return new Move(
        group.stored.getGroup(),
        Optional.ofNullable(from).map(host -> host.facts.id()),
        Optional.ofNullable(to).map(host -> host.facts.id()),
        cause(group, from),
        running,
        Optional.ofNullable(obstacle));
  }

  private Cause cause(Group group, @Nullable Host from) {
    if (from == null || from.facts.state() == State.DEAD) {
      return Cause.REPAIR;
    } else if (from.facts.removal() != null) {
      return Cause.REMOVAL;
    }
    boolean joins = group.hosts.indexOf(from) >= group.stored.getVotersCount();
    Cause need = joins ? need(group, from) : null;
    return need != null ? need : group.stored.getPinned() ? Cause.REQUEST : Cause.BALANCE;
  }
}
