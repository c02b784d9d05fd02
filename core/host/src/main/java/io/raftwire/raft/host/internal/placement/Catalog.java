// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import static io.raftwire.raft.host.internal.placement.GroupRecords.hostOf;
import static io.raftwire.raft.host.internal.placement.GroupRecords.isOn;
import static io.raftwire.raft.host.internal.placement.GroupRecords.members;
import static io.raftwire.raft.host.internal.placement.GroupRecords.wanted;
import static io.raftwire.raft.host.internal.placement.GroupRecords.wantedOn;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.CatalogSnapshot;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.HostRemoval;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raftpb.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The replicated record of hosts and groups, like Redpanda's controller or JetStream's meta group.
 * It is the state machine of a reserved group whose members are all hosts.
 *
 * <p>The catalog assigns every member id, and never gives one to two directories. So a host that
 * has no trace of an assigned member has never voted as that member, and may create the replica
 * without asking any peer (Raft thesis, section 3.8).
 *
 * <p>A change only records where a group should be. The group's leader then changes its members,
 * and reports that with {@code SETTLE}. A later change starts from the recorded target, so two
 * changes cannot undo each other. Every command may be repeated. The proposer of a command chooses
 * the hosts, so that releases whose planners differ apply it alike.
 *
 * <p>The methods that return groups and hosts may be called from any thread.
 */
public final class Catalog implements StateMachine<CatalogCommand, ByteString>, RaftEntryListener {

  /** The id of the catalog's own group. */
  public static final long GROUP = DataDirectory.CATALOG_GROUP;

  static final int HOST_BITS = 48;
  private static final int MAX_INCARNATION = 0xfffe;

  private final LongConsumer onChange;
  // See Environment.probe.
  private final BiConsumer<String, Boolean> probe;
  private final NavigableMap<Long, GroupRecord> groups = new ConcurrentSkipListMap<>();
  private final NavigableSet<Long> unsettled = new ConcurrentSkipListSet<>();
  // Each host as the member that it is in the catalog's group.
  private final Map<MemberId, Member> hosts = new ConcurrentSkipListMap<>();
  // The hosts that the catalog's group has removed. Their replicas wait for a successor.
  private final Set<MemberId> lost = new ConcurrentSkipListSet<>();
  private final Map<MemberId, HostRemoval> removals = new ConcurrentSkipListMap<>();
  private final Map<MemberId, Integer> load = new ConcurrentHashMap<>();
  private long position;

  /** Creates an empty catalog, which passes the id of each changed group to a callback. */
  public Catalog(LongConsumer onChange, BiConsumer<String, Boolean> probe) {
    this.probe = probe;
    this.onChange = onChange;
  }

  // ---- queries

  /** Returns a group, possibly a deleted one, or null if it was never created. */
  public @Nullable GroupRecord group(long id) {
    return groups.get(id);
  }

  /** Returns all groups, including the deleted ones, in order. */
  public Collection<GroupRecord> groups() {
    return groups.values();
  }

  /** Returns whether a group has neither been created nor deleted here, and so may be restored. */
  public boolean lacks(long id) {
    GroupRecord group = groups.get(id);
    return group == null || (group.getClusterId() == 0 && group.getOmitted());
  }

  /** Returns the groups that a restored backup omits, and those that await a restore, in order. */
  public Set<Long> omitted() {
    Set<Long> omitted = new TreeSet<>();
    groups.values().stream()
        .filter(group -> group.getClusterId() == 0 && group.getOmitted())
        .forEach(group -> omitted.add(group.getGroup()));
    return Collections.unmodifiableSet(omitted);
  }

  /** Returns the ids of the groups that have yet to take a change. */
  public NavigableSet<Long> unsettled() {
    return unsettled;
  }

  /** Returns a host as a member of the catalog's group, or null if it is unknown or lost. */
  public @Nullable Member host(MemberId id) {
    return lost.contains(id) ? null : hosts.get(id);
  }

  /** Returns the URLs of all hosts, including lost ones that still have replicas, in order. */
  public Map<MemberId, PeerUrls> hosts() {
    Map<MemberId, PeerUrls> all = new TreeMap<>();
    hosts.forEach((id, host) -> all.put(id, host.urls()));
    return Collections.unmodifiableMap(all);
  }

  /** Returns a host's id in the catalog's group, which a new directory changes, or 0. */
  public long incarnation(MemberId host) {
    Member member = hosts.get(host);
    return member == null ? 0 : member.id().value();
  }

  /** Returns the application version of a listed host, lost or not, or 0. */
  public int version(MemberId host) {
    Member member = hosts.get(host);
    return member == null ? 0 : member.applicationVersion();
  }

  /** Returns the removal of a host, if that has begun and is not complete. */
  public @Nullable HostRemoval removal(MemberId host) {
    return removals.get(host);
  }

  /** Returns whether a host is listed, and neither lost nor being removed. */
  public boolean isAvailable(MemberId host) {
    return host(host) != null && !removals.containsKey(host);
  }

  /** Returns the number of groups that have or should have a member on a host. */
  public int replicasOn(MemberId host) {
    return load.getOrDefault(host, 0);
  }

  /** Returns the members that a group should have, with the URLs and versions of their hosts. */
  public List<MemberRecord> target(GroupRecord group) {
    return wanted(group).map(this::describe).toList();
  }

  private MemberRecord describe(long member) {
    Member host = Objects.requireNonNull(hosts.get(hostOf(member)));
    // The host's role in the catalog's group says nothing about its role in this one.
    return NativeMemberFormat.toRecord(host).toBuilder()
        .setId(member)
        .setVoter(true)
        .clearPromoting()
        .clearLeaving()
        .build();
  }

  // ---- commands

  @Override
  public ByteString apply(CatalogCommand command, Context context) {
    position = context.position();
    MemberId from = MemberId.of(command.getFrom());
    MemberId to = MemberId.of(command.getTo());
    switch (command.getKind()) {
      case CREATE -> create(command);
      case CREATE_MANY -> createMany(command);
      case ADOPT -> adopt(command);
      case DELETE -> delete(command.getGroup());
      case OMIT ->
          groups.putIfAbsent(
              command.getGroup(),
              GroupRecord.newBuilder()
                  .setGroup(command.getGroup())
                  .setOmitted(!command.getDeleted())
                  .setRestoring(command.getRestoring())
                  .build());
      case MOVE -> move(existing(command.getGroup()), from, to);
      case START_MOVE -> startMove(command, from, to);
      case SETTLE -> settle(existing(command.getGroup()), command.getVersion());
      case STALL -> stall(existing(command.getGroup()), command);
      case RENEW -> renew(existing(command.getGroup()), command.getMember());
      case UNPIN -> put(existing(command.getGroup()).toBuilder().clearPinned());
      case DRAIN -> drain(from, command);
      case CANCEL_DRAIN -> cancelDrain(from);
      case END_DRAIN -> endDrain(from, command.getMember());
      case UNRECOGNIZED ->
          throw new RaftwireException(
              "catalog command: %d (expected: one that this version of Raftwire knows)"
                  .formatted(command.getKindValue()));
    }
    forgetLostHosts();
    return ByteString.EMPTY;
  }

  private void create(CatalogCommand command) {
    GroupRecord known = groups.get(command.getGroup());
    if (known != null) {
      require(
          known.getClusterId() != 0 || known.getRestoring(),
          "group %d was deleted, or the restored backup omits it (expected: another id, or a restore of this group)",
          known.getGroup());
      return;
    }
    put(place(command).setGroup(command.getGroup()).setClusterId(command.getClusterId()));
  }

  /** Creates those of a command's groups that are unknown, all on the same hosts. */
  private void createMany(CatalogCommand command) {
    GroupRecord placed = place(command).build();
    long cluster = command.getClusterId();
    for (long group : command.getGroupsList()) {
      if (!groups.containsKey(group)) {
        put(placed.toBuilder().setGroup(group).setClusterId(cluster++));
      }
    }
  }

  private GroupRecord.Builder place(CatalogCommand command) {
    GroupRecord.Builder group =
        GroupRecord.newBuilder()
            .setReplicas(command.getReplicas())
            .setSkipsIndexes(command.getSkipsIndexes())
            .setPinned(command.getHostsCount() > 0);
    (group.getPinned() ? command.getHostsList().stream().map(MemberId::of) : live(command))
        .forEach(host -> group.addVoters(requireHost(host).value()));
    require(group.getVotersCount() > 0, "hosts: none (expected: one that is not being removed)");
    group.getVotersList().stream().sorted().map(this::describe).forEach(group::addFounders);
    return group;
  }

  /** Returns those of a command's live hosts that are still available, in order. */
  private Stream<MemberId> live(CatalogCommand command) {
    return hosts.keySet().stream()
        .filter(host -> isAvailable(host) && command.containsLive(host.value()));
  }

  /** Records a replica that its host forces or has restored, unless another one came first. */
  private void adopt(CatalogCommand command) {
    GroupRecord.Builder group =
        groups.getOrDefault(command.getGroup(), GroupRecord.getDefaultInstance()).toBuilder();
    // Even a refused member leaves a tombstone on its host, which later ids must exceed.
    group.setIncarnation(
        Math.max(group.getIncarnation(), (int) (command.getMember() >>> HOST_BITS)));
    // A force that arrives late must not leave only a replica that has been deleted meanwhile.
    boolean gone =
        command.getExisting() && members(group).noneMatch(member -> member == command.getMember());
    // A restore that a crash has interrupted must not undo a later deletion.
    boolean stale =
        command.getReplaces() == 0
            && command.hasRevision()
            && command.getRevision() != group.getRevision();
    if (group.getClusterId() == command.getReplaces() && !gone && !stale) {
      group.setGroup(command.getGroup()).setClusterId(command.getClusterId());
      group.setReplicas(command.getReplaces() == 0 ? command.getReplicas() : group.getReplicas());
      group
          .clearVoters()
          .clearJoining()
          .clearLeaving()
          .clearFounders()
          .clearSuccessors()
          .clearLostVoters()
          .clearStalled()
          .clearObstacle()
          .clearRestoring()
          .setReplaces(command.getReplaces())
          .addVoters(command.getMember())
          .setSettledIncarnation(group.getIncarnation())
          .clearPinned()
          .setVersion(position);
    }
    put(group.setGroup(command.getGroup()));
  }

  private void delete(long id) {
    GroupRecord group = groups.get(id);
    require(group != null, "group: %d (expected: one that was created)", id);
    put(
        GroupRecord.newBuilder()
            .setGroup(id)
            .setIncarnation(Objects.requireNonNull(group).getIncarnation()));
  }

  /** Takes a replica from one host and gives one to another. Either id may be 0. */
  private void move(GroupRecord before, MemberId from, MemberId to) {
    boolean takes = wantedOn(before, from) != 0;
    boolean gives = to.value() != 0 && wantedOn(before, to) == 0;
    require(
        takes || from.value() == 0 || hosts.containsKey(from),
        "host: %s (expected: one of %s)",
        from,
        hosts.keySet());
    if (from.value() != 0 && to.value() != 0 && takes != gives) {
      probe.accept("CONFLICTING_MOVE", true);
      // One of two moves of the same replica would otherwise change the number of replicas.
      throw rejection(
          "hosts: from %s to %s (expected: only the first among those of group %d, %s)",
          from, to, before.getGroup(), wanted(before).map(GroupRecords::hostOf).sorted().toList());
    }
    GroupRecord.Builder group = before.toBuilder();
    if (gives) {
      // Otherwise the move would only take a replica away.
      require(
          join(group, requireHost(to)),
          "group %d has used all of its member ids (expected: a new group)",
          group.getGroup());
    }
    if (takes) {
      leave(group, from);
      require(
          wanted(group).findAny().isPresent(),
          "host %s has the only replica of group %d (expected: admin().deleteGroup)",
          from,
          group.getGroup());
    }
    if (takes != gives) {
      // A group that lacks replicas, as after a force, would otherwise never get the others back.
      group.setReplicas(Math.max((int) wanted(group).count(), gives ? group.getReplicas() : 0));
    }
    put(group.setPinned(true));
  }

  /** Starts a move of the planner, unless the state for which it was planned has changed. */
  private void startMove(CatalogCommand command, MemberId from, MemberId to) {
    GroupRecord before = groups.get(command.getGroup());
    long revision = command.getVersion();
    HostRemoval removal = removals.get(from);
    boolean valid = to.value() != 0 ? isAvailable(to) : removal != null && removal.getAllowsFewer();
    probe.accept("STALE_START_MOVE", before != null && before.getRevision() != revision);
    if (before != null && before.getRevision() == revision && valid) {
      GroupRecord.Builder group = before.toBuilder();
      if (to.value() == 0 || join(group, to)) {
        put(leave(group, from).setPinned(before.getPinned() && !command.getUnpins()));
      }
    }
  }

  private void settle(GroupRecord before, long version) {
    probe.accept("STALE_SETTLE", before.getVersion() != version);
    if (before.getVersion() == version) {
      put(
          before.toBuilder()
              .addAllVoters(before.getJoiningList())
              .clearJoining()
              .clearLeaving()
              .clearSuccessors()
              .clearLostVoters()
              .clearStalled()
              .clearObstacle()
              .clearVersion());
    }
  }

  /** Records the finding of a group's leader that a joining member makes no progress. */
  private void stall(GroupRecord before, CatalogCommand command) {
    if (before.getVersion() == command.getVersion()) {
      probe.accept("MOVE_STALLED", true);
      GroupRecord.Builder group = before.toBuilder().setObstacle(command.getObstacle());
      boolean known = before.getStalledList().contains(command.getMember());
      put(known ? group : group.addStalled(command.getMember()));
    }
  }

  /** Replaces a member that was wanted back too late by a new one on the same host. */
  private void renew(GroupRecord before, long member) {
    if (before.getJoiningList().contains(member)) {
      probe.accept("MEMBER_RENEWED", true);
      GroupRecord.Builder group = before.toBuilder();
      drop(group, hostOf(member));
      if (isAvailable(hostOf(member))) {
        join(group, hostOf(member));
      }
      put(group);
    }
  }

  // ---- removals

  /** Begins the removal of a host. The command's live hosts are those that are not dead. */
  private void drain(MemberId from, CatalogCommand command) {
    HostRemoval removal = command.getRemoval();
    MemberId successor = MemberId.of(removal.getSuccessor());
    requireIncarnation(from, command.getMember());
    require(
        successor.value() == 0 || !requireHost(successor).equals(from),
        "host: %s (expected: another one)",
        successor);
    if (removals.getOrDefault(from, removal).getEnded()) {
      return;
    }
    long others = live(command).filter(host -> !host.equals(from)).count();
    require(
        others > 0,
        "host %s is the only one (expected: another one that is neither dead nor being removed)",
        from);
    long losing = groups.values().stream().filter(group -> wanted(group).count() > others).count();
    require(
        losing == 0 || removal.getAllowsFewer(),
        "without host %s, %d groups would have fewer replicas, because only %d hosts remain"
            + " (expected: that a further host is started first, or allowFewerReplicas, which is"
            + " --allow-fewer-replicas in the admin tool)",
        from,
        losing,
        others);
    removals.put(from, removal);
  }

  private void cancelDrain(MemberId host) {
    require(hosts.containsKey(host), "host: %s (expected: one of %s)", host, hosts.keySet());
    require(
        !removals.getOrDefault(host, HostRemoval.getDefaultInstance()).getEnded(),
        "the removal of host %s is at its last step (expected: that it is repeated, so that it completes)",
        host);
    removals.remove(host);
  }

  // Otherwise a host could get new replicas after a cancellation, and still be removed.
  private void endDrain(MemberId host, long member) {
    if (hosts.containsKey(host)) {
      requireIncarnation(host, member);
      HostRemoval removal = removals.get(host);
      require(
          removal != null && replicasOn(host) == 0, "the removal of host %s was cancelled", host);
      removals.put(host, Objects.requireNonNull(removal).toBuilder().setEnded(true).build());
    }
  }

  // A command that was delayed must not remove the successor of the host that it meant.
  private void requireIncarnation(MemberId host, long member) {
    require(hosts.containsKey(host), "host: %s (expected: one of %s)", host, hosts.keySet());
    require(
        incarnation(host) == member,
        "host %s has joined again with an empty directory (expected: that the removal is repeated)",
        host);
  }

  // ---- hosts

  @Override
  public void onRaftEntry(Entry entry, Members members) {
    position = Positions.of(entry.getIndex());
    hosts.forEach(
        (id, host) -> {
          if (!members.all().containsKey(host.id())) {
            lost.add(id);
          }
        });
    // A new host gets no replica until it has caught up, and the leader has dialled it.
    members.all().values().stream()
        .filter(
            host ->
                !host.promoting() || incarnation(hostOf(host.id().value())) == host.id().value())
        .forEach(this::update);
    forgetLostHosts();
  }

  private void update(Member host) {
    MemberId id = RaftHost.hostOf(host.id());
    Member before = hosts.get(id);
    if (before == null || !before.id().equals(host.id())) {
      admit(id, host);
    } else {
      hosts.put(id, host);
      if (!urlsOf(before).equals(urlsOf(host))
          || before.applicationVersion() != host.applicationVersion()) {
        groupsOn(id).forEach(group -> put(group.toBuilder().setVersion(position)));
      }
    }
  }

  /** Gives a new host the places of the lost host that had its id or its URL. */
  private void admit(MemberId id, Member host) {
    List<MemberId> predecessors =
        lost.stream()
            .filter(
                former ->
                    former.equals(id)
                        || !Collections.disjoint(
                            urlsOf(Objects.requireNonNull(hosts.get(former))), urlsOf(host)))
            .toList();
    hosts.put(id, host);
    lost.remove(id);
    removals.remove(id);
    for (GroupRecord before : groups.values()) {
      GroupRecord.Builder group = before.toBuilder();
      boolean succeeds = predecessors.stream().anyMatch(former -> wantedOn(before, former) != 0);
      predecessors.forEach(former -> dropLost(group, former));
      if (succeeds) {
        probe.accept("HOST_SUCCEEDED", true);
        join(group, id);
      } else if (predecessors.stream().anyMatch(former -> isOn(before, former))
          || (before.getLostVoters() > 0 && before.getSuccessorsCount() == 0)
          || before.getSuccessorsList().stream()
              .anyMatch(former -> host(MemberId.of(former)) == null)) {
        // The group lacks a voter until its move is complete, so the next host must not be wiped.
        group.addSuccessors(id.value());
      }
      put(group);
    }
  }

  // Every release must apply an entry alike, so two spellings of an IPv6 address differ here.
  private static List<String> urlsOf(Member host) {
    return host.urls().urls().stream().map(PeerUrl::toString).toList();
  }

  private void forgetLostHosts() {
    for (MemberId host : List.copyOf(lost)) {
      if (replicasOn(host) == 0) {
        hosts.remove(host);
        lost.remove(host);
        removals.remove(host);
      }
    }
  }

  private MemberId requireHost(MemberId host) {
    if (!isAvailable(host)) {
      throw rejection(
          "host: %s (expected: one of %s)",
          host, hosts.keySet().stream().filter(this::isAvailable).toList());
    }
    return host;
  }

  // ---- replicas

  private GroupRecord existing(long id) {
    GroupRecord group = groups.get(id);
    if (group == null || group.getClusterId() == 0) {
      throw rejection("group: %d (expected: one that was created, and not deleted)", id);
    }
    return group;
  }

  private List<GroupRecord> groupsOn(MemberId host) {
    return groups.values().stream().filter(group -> isOn(group, host)).toList();
  }

  /** Gives a group a member on a host, and returns whether that was possible. */
  private boolean join(GroupRecord.Builder group, MemberId host) {
    // A member that is still leaving is wanted back, since a host has only one replica of a group.
    long member = members(group).filter(id -> hostOf(id).equals(host)).findAny().orElse(0L);
    if (member != 0) {
      probe.accept("MEMBER_WANTED_BACK", true);
      drop(group, host);
      List<Long> others =
          group.getStalledList().stream().filter(id -> !hostOf(id).equals(host)).toList();
      group.clearStalled().addAllStalled(others);
    } else if (group.getIncarnation() < MAX_INCARNATION) {
      group.setIncarnation(group.getIncarnation() + 1);
      member = (long) group.getIncarnation() << HOST_BITS | host.value();
    } else {
      // The ids would start over, and a former member would vote again.
      return false;
    }
    group.addJoining(member).setVersion(position);
    return true;
  }

  private GroupRecord.Builder leave(GroupRecord.Builder group, MemberId host) {
    if (lost.contains(host)) {
      return dropLost(group, host);
    }
    List<Long> leaving = members(group).filter(member -> hostOf(member).equals(host)).toList();
    drop(group, host);
    return group.addAllLeaving(leaving);
  }

  // Without the count, a group that has lost its majority would look like one that is growing.
  private GroupRecord.Builder dropLost(GroupRecord.Builder group, MemberId host) {
    int before = group.getVotersCount() + group.getLeavingCount();
    drop(group, host);
    int dropped = before - group.getVotersCount() - group.getLeavingCount();
    return group.setLostVoters(group.getLostVoters() + dropped);
  }

  /** Forgets a group's member on a host. The leader removes such a member before it adds any. */
  private void drop(GroupRecord.Builder group, MemberId host) {
    if (isOn(group, host)) {
      GroupRecord before = group.build();
      group.clearVoters().clearJoining().clearLeaving().setVersion(position);
      Predicate<Long> stays = member -> !hostOf(member).equals(host);
      before.getVotersList().stream().filter(stays).forEach(group::addVoters);
      before.getJoiningList().stream().filter(stays).forEach(group::addJoining);
      before.getLeavingList().stream().filter(stays).forEach(group::addLeaving);
    }
  }

  private void put(GroupRecord.Builder changed) {
    GroupRecord before = groups.get(changed.getGroup());
    if (before != null && before.getVersion() == 0 && changed.getVersion() != 0) {
      changed.setSettledIncarnation(
          Math.max(changed.getSettledIncarnation(), before.getIncarnation()));
    }
    if (before == null || !changed.setRevision(before.getRevision()).build().equals(before)) {
      store(changed.setRevision(position).build());
    }
  }

  private void store(GroupRecord group) {
    GroupRecord before = groups.put(group.getGroup(), group);
    if (group.equals(before)) {
      return;
    }
    // In this order, another thread never takes a host for empty too early.
    members(group).forEach(member -> load.merge(hostOf(member), 1, Integer::sum));
    if (before != null) {
      members(before).forEach(member -> load.merge(hostOf(member), -1, Integer::sum));
    }
    if (group.getVersion() == 0) {
      unsettled.remove(group.getGroup());
    } else {
      unsettled.add(group.getGroup());
    }
    onChange.accept(group.getGroup());
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
  private static void require(boolean condition, String message, Object... arguments) {
    if (!condition) {
      throw rejection(message, arguments);
    }
  }

  @SuppressWarnings("AnnotateFormatMethod")
  private static CommandRejectedException rejection(String message, Object... arguments) {
    return new CommandRejectedException(message.formatted(arguments));
  }

  // ---- snapshots

  @Override
  public SnapshotWriter snapshot() {
    CatalogSnapshot.Builder state = CatalogSnapshot.newBuilder().addAllGroups(groups.values());
    hosts.values().forEach(host -> state.addHosts(NativeMemberFormat.toRecord(host)));
    lost.forEach(host -> state.addLost(host.value()));
    removals.forEach((host, removal) -> state.putRemovals(host.value(), removal));
    return file -> Files.write(file, state.build().toByteArray());
  }

  // Other threads read meanwhile, so nothing that stays is removed first.
  @Override
  public void restore(Path file) throws IOException {
    CatalogSnapshot state = CatalogSnapshot.parseFrom(Files.readAllBytes(file));
    Map<MemberId, Member> listed = new HashMap<>();
    state
        .getHostsList()
        .forEach(host -> listed.put(hostOf(host.getId()), NativeMemberFormat.toMember(host)));
    hosts.putAll(listed);
    state.getGroupsList().forEach(this::store);
    hosts.keySet().retainAll(listed.keySet());
    lost.clear();
    state.getLostList().forEach(host -> lost.add(MemberId.of(host)));
    state.getRemovalsMap().forEach((host, removal) -> removals.put(MemberId.of(host), removal));
    removals.keySet().removeIf(host -> !state.containsRemovals(host.value()));
  }
}
