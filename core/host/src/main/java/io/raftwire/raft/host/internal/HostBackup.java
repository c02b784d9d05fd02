// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.MemberId;
import io.raftwire.raft.admin.internal.AdminCalls;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.node.internal.lifecycle.Lifecycle;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.spi.Environment;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Collects the groups of all hosts for a backup. Methods may be called from any thread.
 *
 * <p>A backup proceeds in rounds. Each round chooses a replica for each pending group, and streams
 * one batch of groups from each of those hosts, one host after the other. A batch ends at the first
 * group that fails, and a later round takes that group from another replica. Each replica is tried
 * once, so a backup ends.
 */
record HostBackup(
    ReplicaRuntime host, Reconciler reconciler, GroupRegistry groups, AdminCalls calls) {

  private static final Logger log = LoggerFactory.getLogger(RaftHost.class);

  // This keeps a request below the size that AdminService accepts.
  private static final int MAX_BATCH = 2048;
  private static final int MAX_NAMED_GROUPS = 30;

  /** Emits a backup of the selected groups, or of all if none is selected. */
  Flux<AdminEvent> events(Set<Long> selected) {
    // Only the catalog's quorum knows all groups. A selection can be saved without it.
    return Mono.defer(reconciler::read)
        .onErrorComplete(
            e ->
                !selected.isEmpty()
                    && e instanceof RequestException failure
                    && failure.reason() != RequestException.Reason.NOT_RUNNING)
        .thenMany(Flux.defer(() -> new Run(selected).events()));
  }

  /** Emits the archives of this host's replicas in order, given the cluster id of each group. */
  Flux<AdminEvent> archives(Map<Long, Long> clusters) {
    return Flux.fromIterable(new TreeMap<>(clusters).entrySet())
        .concatMap(
            group ->
                replica(group.getKey(), group.getValue())
                    .flatMapMany(replica -> replica.managed().archive()));
  }

  // A group that was created just now may have yet to start here.
  private Mono<Lifecycle<?, ?>> replica(long group, long cluster) {
    // A replica of an earlier cluster would lack acknowledged commands.
    Mono<Lifecycle<?, ?>> running =
        Mono.fromSupplier(() -> groups.running(group))
            .<Lifecycle<?, ?>>map(node -> node.lifecycle)
            .filter(replica -> replica.cluster() == cluster);
    return running
        .switchIfEmpty(Mono.defer(reconciler::read).then(groups.serially(group, () -> running)))
        .switchIfEmpty(
            Mono.error(
                () ->
                    new IllegalArgumentException(
                        "group: %d (expected: one that runs on %s)"
                            .formatted(group, host.config))));
  }

  private static String name(Collection<Long> ids) {
    int more = ids.size() - MAX_NAMED_GROUPS;
    return ids.stream().limit(MAX_NAMED_GROUPS).toList()
        + (more > 0 ? " and " + more + " more" : "");
  }

  /** One backup. Its steps run one after the other. */
  private final class Run {
    private final HostConfig config = host.config;
    private final Catalog catalog = reconciler.catalog;
    private final Set<Long> selected;
    private final Set<Long> pending = new TreeSet<>();
    // Pairs of a group and a member.
    private final Set<List<Long>> tried = new HashSet<>();
    private final Map<MemberId, Integer> failures = new HashMap<>();

    Run(Set<Long> selected) {
      this.selected = selected;
    }

    Flux<AdminEvent> events() {
      catalog.groups().forEach(group -> pending.add(group.getGroup()));
      for (long group : selected) {
        Arguments.check(exists(group), "group", group, "one that was created, and not deleted");
      }
      // The file that this one replaces may have the only copy of an omitted group.
      Set<Long> omitted = selected.isEmpty() ? catalog.omitted() : Set.of();
      Arguments.check(
          omitted.isEmpty(),
          "groups that have yet to be restored",
          name(omitted),
          "none; wait for a running restore, restore them from a backup that has them, or select the others");
      // An empty backup must not replace a good one.
      Arguments.check(pending.stream().anyMatch(this::exists), "groups", "none", "at least one");
      return Flux.defer(this::round)
          .subscribeOn(config.scheduler(Environment.Pool.IO, 0), false)
          .repeat(() -> !pending.isEmpty())
          .startWith(AdminEvent.newBuilder().setGroupCount(pending.size()).build());
    }

    private boolean exists(long group) {
      return pending.contains(group) && record(group).getClusterId() != 0;
    }

    private GroupRecord record(long group) {
      return Objects.requireNonNull(catalog.group(group));
    }

    private Flux<AdminEvent> round() {
      List<AdminEvent> absent = new ArrayList<>();
      Map<MemberId, List<GroupRecord>> batches = new TreeMap<>();
      for (long id : pending) {
        GroupRecord group = record(id);
        if (selected.isEmpty() ? group.getClusterId() == 0 : !selected.contains(id)) {
          // The file names these too, or else the restored cluster would create them empty.
          absent.add(AdminEvent.newBuilder().setGroup(id).setSnapshot(absent(group)).build());
        } else {
          batches
              .computeIfAbsent(source(group).orElseThrow(this::failure), key -> new ArrayList<>())
              .add(group);
        }
      }
      absent.forEach(event -> pending.remove(event.getGroup()));
      return Flux.fromIterable(batches.entrySet())
          .concatMap(
              batch -> take(batch.getKey(), batch.getValue().stream().limit(MAX_BATCH).toList()))
          .startWith(absent);
    }

    private static AdminEvent.Taken.Builder absent(GroupRecord group) {
      boolean deleted = group.getClusterId() == 0 && !group.getOmitted();
      return AdminEvent.Taken.newBuilder().setReplicas(deleted ? 0 : 1);
    }

    /** Returns the best host among the group's replicas that have yet to be tried. */
    private Optional<MemberId> source(GroupRecord group) {
      return GroupRecords.members(group)
          .filter(member -> !tried.contains(List.of(group.getGroup(), member)))
          .filter(member -> catalog.host(GroupRecords.hostOf(member)) != null)
          .min(
              Comparator.comparing(
                      (Long member) -> !host.runs(GroupRecords.hostOf(member), group.getGroup()))
                  .thenComparing(group.getJoiningList()::contains)
                  .thenComparing(member -> failures.getOrDefault(GroupRecords.hostOf(member), 0))
                  .thenComparing(member -> !GroupRecords.hostOf(member).equals(config.id())))
          .map(GroupRecords::hostOf);
    }

    // The groups without a quorum are named at once, since each would take a timeout to fail.
    private RequestException failure() {
      List<Long> lacking =
          pending.stream()
              .filter(id -> selected.isEmpty() ? exists(id) : selected.contains(id))
              .filter(
                  id ->
                      source(record(id)).isEmpty()
                          || reconciler.health(record(id)) == GroupHealth.STOPPED)
              .toList();
      return new RequestException(
          RequestException.Reason.NO_LEADER,
          false,
          "cannot back up the groups %s (expected: a running quorum of each, or a selection without them); the log of %s has the causes"
              .formatted(name(lacking), config),
          null);
    }

    private Flux<AdminEvent> take(MemberId from, List<GroupRecord> batch) {
      Map<Long, Long> clusters = new TreeMap<>();
      batch.forEach(group -> clusters.put(group.getGroup(), group.getClusterId()));
      return Flux.defer(() -> from.equals(config.id()) ? archives(clusters) : fetch(from, clusters))
          .map(event -> event.hasSnapshot() ? taken(event) : event)
          .doOnError(
              e ->
                  host.remoteLines()
                      .warn(
                          log,
                          "{}: a backup has failed on host {}: {}",
                          config,
                          from,
                          e.toString()))
          .onErrorComplete()
          .concatWith(
              Flux.fromIterable(batch)
                  .filter(group -> pending.contains(group.getGroup()))
                  .next()
                  .flatMap(group -> failed(from, group)));
    }

    private Flux<AdminEvent> fetch(MemberId from, Map<Long, Long> clusters) {
      AdminRequest task =
          AdminRequest.newBuilder()
              .setKind(AdminRequest.Kind.ARCHIVES)
              .setResponder(from.value())
              .setClusterId(reconciler.node().lifecycle.cluster())
              .putAllClusters(clusters)
              .build();
      return Mono.justOrEmpty(catalog.host(from))
          .flatMapMany(other -> calls.runAtAny(other.urls().urls(), task));
    }

    private AdminEvent taken(AdminEvent event) {
      pending.remove(event.getGroup());
      AdminEvent.Builder counted = event.toBuilder();
      counted.getSnapshotBuilder().setReplicas(record(event.getGroup()).getReplicas());
      return counted.build();
    }

    private Mono<AdminEvent> failed(MemberId from, GroupRecord group) {
      failures.merge(from, 1, Integer::sum);
      config.environment().probe("BACKUP_SOURCE_FAILED", true);
      GroupRecords.members(group)
          .filter(member -> GroupRecords.hostOf(member).equals(from))
          .forEach(member -> tried.add(List.of(group.getGroup(), member)));
      // The replica may have moved, which this host's copy of the catalog has yet to show.
      return reconciler
          .read()
          .onErrorComplete(e -> !host.running.isStopping())
          .thenReturn(AdminEvent.newBuilder().setDiscard(true).build());
    }
  }
}
