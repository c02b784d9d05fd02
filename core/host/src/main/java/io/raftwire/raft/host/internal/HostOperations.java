// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.host.internal.placement.HostFacts;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.lifecycle.ReplicaRuntime;
import io.raftwire.raft.node.internal.membership.BarredMembers;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.CatalogCommand;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.HostRemoval;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.serve.AdminService;
import io.raftwire.raft.node.internal.startup.Restore;
import io.raftwire.raft.node.spi.Environment;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Carries out the admin requests that change groups and hosts. From any thread. */
final class HostOperations {

  // This keeps a command far below the size that every host accepts.
  private static final int GROUPS_PER_COMMAND = 1000;

  private final ReplicaRuntime host;
  private final HostConfig config;
  private final GroupStore store;
  private final GroupRegistry groups;
  private final Reconciler reconciler;
  private final Catalog catalog;
  private final PlacementDriver driver;
  private final HostRestore restores;
  private final Forcing forcing;
  private final Scheduler timers;

  HostOperations(HostRestore restores, Forcing forcing) {
    this.host = restores.host();
    this.config = host.config;
    this.store = restores.store();
    this.groups = restores.groups();
    this.reconciler = restores.reconciler();
    this.catalog = reconciler.catalog;
    this.driver = restores.driver();
    this.restores = restores;
    this.forcing = forcing;
    this.timers = config.environment().scheduler(Environment.Pool.RAFT);
  }

  /** Runs a request, and signals on a results thread. */
  Flux<AdminEvent> run(AdminRequest request) {
    if (request.getKind() != AdminRequest.Kind.RESTORE_GROUPS) {
      return operate(request.getSubject(), () -> change(request)).thenMany(Flux.empty());
    }
    return operate(
            0, () -> host.onIoThread(() -> Restore.open(file(request))).flatMap(restores::lacking))
        .flatMapIterable(restored -> restored)
        .map(group -> AdminEvent.newBuilder().setGroup(group).setRestored(true).build());
  }

  private Mono<?> change(AdminRequest request) {
    long group = request.getSubject();
    long from = request.getMember();
    long to = request.getTo();
    return switch (request.getKind()) {
      case CREATE_GROUP ->
          Flux.range(0, request.getFurtherGroups() + 1)
              .map(i -> group + i)
              .buffer(GROUPS_PER_COMMAND)
              .concatMap(this::createAll)
              .then();
      case DELETE_GROUP ->
          reconciler.propose(command(CatalogCommand.Kind.DELETE, group)).then(follow(group));
      case RESTORE_GROUP -> refound(group, () -> restores.one(group, file(request)));
      case FORCE_GROUP ->
          refound(group, () -> reconciler.force(group, ClusterId.of(request.getEnded()), forcing));
      case ADD_REPLICA -> move(group, 0, hostId("to", to));
      case REMOVE_REPLICA -> move(group, hostId("from", from), 0);
      case MOVE_REPLICA -> move(group, hostId("from", from), hostId("to", to));
      case UNPIN_GROUP -> reconciler.propose(command(CatalogCommand.Kind.UNPIN, group));
      case REMOVE_HOST ->
          remove(
              hostId("former", from),
              HostRemoval.newBuilder().setAllowsFewer(request.getAllowsFewer()));
      case REPLACE_HOST ->
          remove(
              hostId("former", from),
              HostRemoval.newBuilder().setSuccessor(hostId("successor", to)));
      case CANCEL_REMOVAL ->
          reconciler.propose(
              command(CatalogCommand.Kind.CANCEL_DRAIN, 0).setFrom(hostId("host", from)));
      case ADMIT_HOST ->
          admit(
              request.getUrls().isEmpty()
                  ? MemberRecord.newBuilder().setId(hostId("former", from))
                  : MemberRecord.newBuilder()
                      .setUrls(PeerUrls.parse(request.getUrls()).toString()));
      default -> throw AdminService.unknown(request);
    };
  }

  private Path file(AdminRequest request) {
    Arguments.check(!request.getFile().isEmpty(), "backup", "none", "a file");
    return config.directory().resolve(request.getFile());
  }

  static long hostId(String name, long id) {
    Arguments.check(
        id > 0 && id <= RaftHost.MAX_ID, name, MemberId.of(id), "a host id, 1 to ffffffffffff");
    return id;
  }

  /** Runs an operation on a running host, and signals on a results thread. */
  <T> Mono<T> operate(long group, Supplier<Mono<T>> operation) {
    return IsolatedSubscriber.protect(
        ifRunning(group, () -> operation.get().onErrorStop().publishOn(results(group))),
        config.environment());
  }

  /** Stops a group's replica, whatever the subscribers do. */
  Mono<Void> stop(long group) {
    Mono<Void> stop = groups.serially(group, () -> groups.stop(group));
    return ifRunning(group, () -> host.stops.publish(stop, results(group)));
  }

  private <T> Mono<T> ifRunning(long group, Supplier<Mono<T>> operation) {
    return Mono.defer(
        () -> {
          Arguments.atLeast(0, "group", group);
          return host.running.isDraining() ? Mono.error(host.notRunning()) : operation.get();
        });
  }

  private Scheduler results(long group) {
    return config.scheduler(Environment.Pool.RESULTS, group);
  }

  private static CatalogCommand.Builder command(CatalogCommand.Kind kind, long group) {
    return CatalogCommand.newBuilder().setKind(kind).setGroup(group);
  }

  /** Follows the catalog in one group, and then starts the replica if this host has one. */
  private Mono<RaftNode<?, ?, ?>> follow(long group) {
    return groups.serially(group, () -> reconciler.follow(group).then(startIfStored(group)));
  }

  private Mono<RaftNode<?, ?, ?>> startIfStored(long group) {
    return Mono.defer(
        () -> store.identity(group) == null ? Mono.empty() : groups.start(group, false));
  }

  private Mono<Void> move(long group, long from, long to) {
    return reconciler
        .read()
        .retryWhen(reconciler.node().whileOverloaded())
        .then(Mono.fromRunnable(() -> requireVersion(catalog.group(group), MemberId.of(to))))
        .then(reconciler.propose(command(CatalogCommand.Kind.MOVE, group).setFrom(from).setTo(to)))
        .then(await(() -> !catalog.unsettled().contains(group)))
        .then(Mono.fromRunnable(() -> requireMoved(group, from, to)));
  }

  // A replica with an older application would make the group refuse its newer commands.
  private void requireVersion(@Nullable GroupRecord group, MemberId to) {
    if (group != null && catalog.host(to) != null) {
      int lowest =
          GroupRecords.members(group)
              .map(GroupRecords::hostOf)
              .mapToInt(catalog::version)
              .min()
              .orElse(0);
      Arguments.check(
          catalog.version(to) >= lowest,
          "application version of host " + to,
          catalog.version(to),
          "at least %d, as on the hosts of group %d".formatted(lowest, group.getGroup()));
    }
  }

  // The planner or another caller may have undone the move, either before or after it was complete.
  private void requireMoved(long group, long from, long to) {
    List<Long> voters = Objects.requireNonNull(catalog.group(group)).getVotersList();
    Set<MemberId> hosts = new TreeSet<>(GroupRecords.hostsOf(voters));
    if (hosts.contains(MemberId.of(from)) || (to != 0 && !hosts.contains(MemberId.of(to)))) {
      String problem =
          "a later change has put group %d on the hosts %s (expected: that the new host runs and stays, and that the group is not changed meanwhile)"
              .formatted(group, hosts);
      throw new RequestException(RequestException.Reason.REJECTED, true, problem, null);
    }
  }

  private Mono<Void> remove(long former, HostRemoval.Builder removal) {
    MemberId id = MemberId.of(former);
    return reconciler
        .read()
        .then(Mono.defer(() -> drain(id, catalog.incarnation(id), removal.build())))
        .onErrorResume(
            e -> e instanceof IllegalArgumentException && catalog.incarnation(id) == 0,
            unknown -> removeUnlisted(id, unknown));
  }

  // The host leaves the catalog last, because it stops then, and its groups may need its votes.
  private Mono<Void> drain(MemberId id, long member, HostRemoval removal) {
    CatalogCommand.Builder drain =
        command(CatalogCommand.Kind.DRAIN, 0)
            .setFrom(id.value())
            .setMember(member)
            .setRemoval(removal);
    driver.facts().stream()
        .filter(HostFacts::stays)
        .forEach(other -> drain.putLive(other.id().value(), other.zone()));
    Mono<Void> keepsQuorum = Mono.fromRunnable(() -> driver.requireQuorumWithout(id));
    Map<MemberId, PeerUrls> hosts = catalog.hosts();
    Set<Long> listed =
        hosts.keySet().stream().map(catalog::incarnation).collect(Collectors.toSet());
    return keepsQuorum
        .then(reconciler.propose(drain))
        // Without its vote, the catalog's other voters might not survive the loss of a zone.
        .then(await(() -> !driver.awaitsDemotion(id)))
        .then(await(() -> catalog.replicasOn(id) == 0 || catalog.removal(id) == null))
        // Past the next step, the removal could be neither completed nor cancelled.
        .then(keepsQuorum)
        .then(
            reconciler.propose(
                command(CatalogCommand.Kind.END_DRAIN, 0).setFrom(id.value()).setMember(member)))
        .then(reconciler.node().membership().remove(MemberId.of(member)))
        .then(Mono.fromRunnable(() -> requireGone(hosts.get(id), listed)));
  }

  // A host that loses its directory replaces itself. After a success, the operator would delete it.
  private void requireGone(@Nullable PeerUrls former, Set<Long> listedBefore) {
    for (Member now : reconciler.node().status().members().all().values()) {
      if (former != null
          && !listedBefore.contains(now.id().value())
          && !Collections.disjoint(now.urls().urls(), former.urls())) {
        String problem =
            "the host at %s has joined again as host %s, with an empty directory; remove that host"
                .formatted(former, RaftHost.hostOf(now.id()));
        throw new RequestException(RequestException.Reason.REJECTED, true, problem, null);
      }
    }
  }

  // The catalog lists neither a host that has yet to catch up nor one that was removed.
  private Mono<Void> removeUnlisted(MemberId id, Throwable unknown) {
    Members members = reconciler.node().status().members();
    Set<MemberId> known =
        Stream.concat(members.all().keySet().stream(), members.removed().stream())
            .filter(member -> RaftHost.hostOf(member).equals(id))
            .collect(Collectors.toSet());
    return known.isEmpty()
        ? Mono.error(unknown)
        : reconciler.node().membership().replace(known, Map.of());
  }

  /**
   * Waits for a state of the catalog, without a timeout, since a replica may take any time to catch
   * up.
   */
  private Mono<Void> await(BooleanSupplier reached) {
    return Mono.defer(
            () ->
                reached.getAsBoolean()
                    ? Mono.just(true)
                    : host.running.isStopping() ? Mono.error(stoppedMeanwhile()) : Mono.empty())
        .repeatWhenEmpty(attempts -> attempts.delayElements(config.heartbeatInterval(), timers))
        .then();
  }

  private RequestException stoppedMeanwhile() {
    return new RequestException(
        RequestException.Reason.NOT_RUNNING,
        true,
        config + " has stopped; the other hosts complete the change",
        null);
  }

  private Mono<Void> admit(MemberRecord.Builder former) {
    Operation admission =
        Operation.newBuilder().setKind(Operation.Kind.ADMIT).addMembers(former).build();
    return reconciler
        .read()
        .then(Mono.fromRunnable(() -> requireRemoved(former.build())))
        .then(reconciler.node().lifecycle.control.run(admission));
  }

  // A typing error would otherwise look like an admission.
  private void requireRemoved(MemberRecord former) {
    Members members = reconciler.node().status().members();
    Arguments.check(
        !BarredMembers.named(members, former).isEmpty(),
        "host",
        former.getUrls().isEmpty() ? MemberId.of(former.getId()) : former.getUrls(),
        "one that is removed and not yet admitted: "
            + members.barred().stream()
                .map(one -> RaftHost.hostOf(one.id()) + " at " + one.urls())
                .toList());
  }

  /** Creates a group on the given hosts, or else on those that the planner chooses. */
  Mono<?> create(long group, List<Long> hosts) {
    // The predicates are application code, which may throw before anything is created.
    groups.typeOf(group);
    // A creation that overtook the registration of a stored replica would delete its data.
    Mono<?> registration =
        Mono.defer(
            () ->
                store.identity(group) == null || store.isRegistered(group)
                    ? Mono.empty()
                    : follow(group));
    return reconciler
        .afterRestore()
        .then(registration)
        .then(driver.create(group, hosts))
        .then(follow(group));
  }

  /** Creates the new groups together. Any other one gets the result of its own creation. */
  private Mono<Void> createAll(List<Long> ids) {
    // The list of hosts must be current, since all of them must know the command.
    return reconciler
        .read()
        .retryWhen(reconciler.node().whileOverloaded())
        .then(Mono.defer(() -> createNew(ids)))
        .flatMapMany(created -> Flux.fromIterable(ids).flatMap(id -> complete(id, created)))
        .then();
  }

  /** Emits the groups that it has proposed. */
  private Mono<Set<Long>> createNew(List<Long> ids) {
    for (long id : ids) {
      Arguments.atLeast(0, "group", id);
      groups.typeOf(id);
    }
    List<Long> unknown =
        ids.stream().filter(id -> catalog.group(id) == null && store.identity(id) == null).toList();
    return unknown.size() > 1 && reconciler.mayCreateMany()
        ? driver.createMany(unknown).thenReturn(Set.copyOf(unknown))
        : Mono.just(Set.of());
  }

  private Mono<?> complete(long id, Set<Long> proposed) {
    GroupRecord group = catalog.group(id);
    boolean exists = proposed.contains(id) && group != null && group.getClusterId() != 0;
    return exists ? follow(id) : operate(id, () -> create(id, List.of()));
  }

  /** Starts this host's replica of a group, unless it is running. */
  Mono<RaftNode<?, ?, ?>> start(long group) {
    Mono<RaftNode<?, ?, ?>> start = groups.serially(group, () -> groups.start(group, false));
    // A stored group starts even while the catalog has no quorum.
    return store.identity(group) != null
        ? start
        : reconciler.read().then(follow(group)).switchIfEmpty(start);
  }

  /** Gives a group a new cluster id, once this host has the current catalog. */
  private Mono<?> refound(long group, Supplier<Mono<Void>> step) {
    return reconciler
        .read()
        .retryWhen(reconciler.node().whileOverloaded())
        .then(groups.serially(group, () -> step.get().then(startIfStored(group))));
  }
}
