// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.admin.internal;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.internal.control.BackupTask;
import io.raftwire.raft.node.internal.control.ComparisonRecords;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.AdminResponse;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.MoveReport;
import io.raftwire.raft.node.internal.proto.Places;
import io.raftwire.raft.node.internal.runtime.Addressing;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Builds each admin request, and sends it to a remote member or to a host in this process. An
 * operator that can fail is followed by {@code onErrorStop}, or a caller's {@code onErrorContinue}
 * would turn the failure into a success.
 */
public final class DefaultRaftAdmin implements RaftAdmin {

  private static final Duration MIN_PROBE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final AdminCalls calls;
  private final PeerUrl url;
  private final boolean host;
  // The responder, the selected group if any, and the cluster id. A host's own ids change at
  // its start and at a force, so each request reads them when it is subscribed.
  private final Supplier<AdminRequest> target;
  private final @Nullable Local local;

  /** A host in this process, whose tasks run without the limits and timeouts of a connection. */
  public record Local(HostConfig config, Function<AdminRequest, Flux<AdminEvent>> tasks) {}

  /** Creates an instance for the responder and the cluster that a request names. */
  public DefaultRaftAdmin(
      AdminCalls calls,
      PeerUrl url,
      boolean host,
      Supplier<AdminRequest> target,
      @Nullable Local local) {
    this.calls = calls;
    this.url = url;
    this.host = host;
    this.target = target;
    this.local = local;
  }

  /** See {@link RaftAdmin#connect}. */
  public static Mono<RaftAdmin> connect(
      TransportFactory transport, PeerUrls urls, Duration timeout) {
    if (timeout.compareTo(Duration.ofSeconds(1)) < 0) {
      throw new IllegalArgumentException(
          "timeout: " + timeout.toMillis() + " ms (expected: at least 1 s)");
    }
    // On a shared timer, a subscriber that blocks after a timeout would stall all other timeouts.
    AdminCalls calls =
        new AdminCalls(transport::request, timeout, TransportThreads.timer("raftwire-admin-timer"));
    AdminRequest request = AdminRequest.newBuilder().setLocal(true).build();
    return calls
        .askAny(urls.urls(), request)
        .map(
            found ->
                new DefaultRaftAdmin(
                    calls,
                    found.getKey(),
                    found.getValue().getHost(),
                    target(request, found.getValue()),
                    null));
  }

  private static Supplier<AdminRequest> target(AdminRequest asked, AdminResponse found) {
    return () ->
        asked.toBuilder()
            .clearLocal()
            .setResponder(found.getResponder())
            .setClusterId(found.getGroups(0).getClusterId())
            .build();
  }

  @Override
  public Mono<RaftAdmin> group(long group) {
    AdminRequest request = AdminRequest.newBuilder().setGroup(group).setLocal(true).build();
    return calls
        .ask(url, request)
        .delayUntil(found -> requireOwnCluster())
        .map(found -> new DefaultRaftAdmin(calls, url, host, target(request, found), local));
  }

  // A group's instance would otherwise be bound to whichever cluster is at the URL now.
  private Mono<?> requireOwnCluster() {
    AdminRequest bound = target.get();
    if (local != null || bound.getClusterId() == 0) {
      return Mono.empty();
    }
    return calls
        .ask(url, bound.toBuilder().setLocal(true).build())
        .map(response -> ClusterId.of(response.getGroups(0).getClusterId()))
        .doOnNext(
            found ->
                Arguments.check(
                    found.equals(cluster()), "cluster id at " + url, found, cluster().toString()))
        .onErrorStop();
  }

  @Override
  public ClusterId cluster() {
    return ClusterId.of(target.get().getClusterId());
  }

  @Override
  public Mono<Void> found() {
    // A node reopens its port when it enters a cluster, and would refuse the caller's next request.
    Mono<?> reopened =
        members()
            .filter(status -> !status.members().isEmpty() || status.cluster().value() == 0)
            .onErrorComplete()
            .repeatWhenEmpty(attempts -> attempts.delayElements(POLL_INTERVAL, calls.timers()))
            .take(calls.timeout(), calls.timers());
    return run(request(AdminRequest.Kind.FOUND)).then(reopened).then();
  }

  @Override
  public MemberId id() {
    return MemberId.of(target.get().getResponder());
  }

  @Override
  public boolean isHost() {
    return host;
  }

  @Override
  public Mono<GroupStatus> members() {
    return Mono.defer(() -> calls.ask(url, target.get()))
        .map(response -> toStatus(response.getGroups(0)))
        .onErrorStop();
  }

  @Override
  public Mono<GroupStatus> status() {
    return members()
        .flatMap(
            status ->
                Flux.fromIterable(status.members())
                    .flatMapSequential(
                        member ->
                            member.own().isPresent()
                                ? Mono.just(member)
                                : probe(status, member)
                                    .map(
                                        found ->
                                            new GroupStatus.MemberDetail(
                                                member.id(),
                                                member.urls(),
                                                member.applicationVersion(),
                                                member.status(),
                                                own(found.getValue().getGroups(0))))
                                    .defaultIfEmpty(member))
                    .collectList()
                    .map(
                        members ->
                            new GroupStatus(
                                status.group(),
                                status.cluster(),
                                status.responder(),
                                status.running(),
                                status.leader(),
                                status.term(),
                                status.commitIndex(),
                                members,
                                status.placement())))
        .onErrorStop();
  }

  /** Asks another member directly; empty unless that member of this cluster responds. */
  private Mono<Map.Entry<PeerUrl, AdminResponse>> probe(
      GroupStatus status, GroupStatus.MemberDetail member) {
    return calls
        .askAny(
            AdminCalls.followable(url, member.urls()),
            target.get().toBuilder().setLocal(true).build())
        .filter(
            found ->
                found.getValue().getGroups(0).getMember() == member.id().value()
                    && found.getValue().getGroups(0).getClusterId() == status.cluster().value())
        .onErrorComplete()
        .take(probeTimeout(), calls.timers());
  }

  // With the whole timeout, each status would be slow while a member hangs. With a fixed time, a
  // slow caller would always see healthy members as down.
  private Duration probeTimeout() {
    Duration share = calls.timeout().dividedBy(5);
    return share.compareTo(MIN_PROBE_TIMEOUT) > 0 ? share : MIN_PROBE_TIMEOUT;
  }

  @Override
  public Mono<Map<MemberId, PeerUrls>> hosts() {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapIterable(AdminResponse::getHostsList)
        .collectMap(
            one -> MemberId.of(one.getId()), one -> PeerUrls.parse(one.getUrls()), TreeMap::new);
  }

  @Override
  public Mono<Map<MemberId, PeerUrls>> removedHosts() {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapIterable(response -> response.getGroups(0).getMembers().getBarredList())
        .onErrorStop()
        .collectMap(
            one -> Addressing.BY_HOST.hostOf(MemberId.of(one.getId())),
            one -> PeerUrls.parse(one.getUrls()),
            TreeMap::new);
  }

  @Override
  public Mono<Map<MemberId, String>> zones() {
    return byHost(GroupReport::getZonesMap);
  }

  @Override
  public Mono<Map<MemberId, Integer>> replicaCounts() {
    return byHost(GroupReport::getReplicaCountsMap);
  }

  private <T> Mono<Map<MemberId, T>> byHost(Function<GroupReport, Map<Long, T>> field) {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapIterable(response -> field.apply(response.getGroups(0)).entrySet())
        .onErrorStop()
        .collectMap(one -> MemberId.of(one.getKey()), Map.Entry::getValue, TreeMap::new);
  }

  @Override
  public Flux<Move> moves() {
    return events(request(AdminRequest.Kind.MOVES)).map(DefaultRaftAdmin::toMove);
  }

  @Override
  public Flux<GroupStatus> groups() {
    return calls.list(url).map(DefaultRaftAdmin::toStatus).onErrorStop();
  }

  @Override
  public Mono<MemberId> add(@Nullable MemberId id, PeerUrls urls, boolean voter) {
    Mono<MemberId> chosen =
        id != null
            ? Mono.just(id)
            : members()
                .map(
                    status ->
                        status
                            .memberAt(urls)
                            .map(GroupStatus.MemberDetail::id)
                            .orElseGet(() -> MemberId.of(newId())));
    return chosen.delayUntil(
        member ->
            change(
                voter ? AdminRequest.Kind.ADD : AdminRequest.Kind.ADD_LEARNER,
                member,
                urls.toString()));
  }

  @Override
  public Mono<Void> promote(MemberId id) {
    return change(AdminRequest.Kind.PROMOTE, id, "");
  }

  @Override
  public Mono<Void> remove(MemberId id) {
    return runWithout(id, request(AdminRequest.Kind.REMOVE).setMember(id.value()));
  }

  /** Runs a task that removes a node or host, on another one if this is that one. */
  private Mono<Void> runWithout(MemberId removed, AdminRequest.Builder request) {
    if (local != null || !removed.equals(id())) {
      return run(request);
    }
    AdminRequest task = addressed(request.build());
    String problem =
        id()
            + " cannot remove itself, and no other member responds (expected: the URL of another member)";
    return members()
        .flatMap(
            status ->
                status.members().size() < 2
                    ? calls.run(url, task).then()
                    : Flux.fromIterable(status.members())
                        .filter(member -> !member.id().equals(status.responder()))
                        .flatMap(member -> probe(status, member))
                        .sort(
                            Comparator.comparing(
                                found -> !found.getValue().getGroups(0).getReady()))
                        .next()
                        .switchIfEmpty(Mono.error(() -> new RaftwireException(problem)))
                        .flatMapMany(
                            other ->
                                calls.run(
                                    other.getKey(),
                                    task.toBuilder()
                                        .setResponder(other.getValue().getResponder())
                                        .build()))
                        .then());
  }

  @Override
  public Mono<Void> updateUrls(MemberId id, PeerUrls urls) {
    return change(AdminRequest.Kind.UPDATE_URLS, id, urls.toString());
  }

  @Override
  public Mono<Void> transferLeadership(MemberId to) {
    return change(AdminRequest.Kind.TRANSFER_LEADERSHIP, to, "");
  }

  @Override
  public Mono<Long> snapshot() {
    return events(request(AdminRequest.Kind.SNAPSHOT))
        .single()
        .map(event -> event.getSnapshot().getIndex());
  }

  @Override
  public Mono<BackupInfo> backup(Path file, Set<Long> groups, LongConsumer progress) {
    Objects.requireNonNull(file, "file");
    AdminRequest.Builder request = request(AdminRequest.Kind.BACKUP).addAllSelected(groups);
    if (groups.isEmpty() && target.get().hasGroup()) {
      request.addSelected(target.get().getGroup());
    }
    if (local != null) {
      return BackupTask.run(local.config(), file, events(request), progress, /* readBack= */ true);
    }
    return BackupTask.write(
        events(request).publishOn(TransportThreads.WORKERS, 1),
        file,
        DefaultRaftAdmin::newId,
        progress,
        /* readBack= */ true);
  }

  @Override
  public Mono<Void> resetTime() {
    AdminRequest task = request(AdminRequest.Kind.RESET_TIME).build();
    if (!host || target.get().hasGroup()) {
      return run(task.toBuilder());
    }
    Mono<Map<Long, String>> results =
        hosts()
            .flatMapIterable(Map::entrySet)
            .flatMap(one -> runOn(one.getKey(), one.getValue(), task))
            .filter(AdminEvent::hasTimeReset)
            .collect(
                Collectors.toMap(
                    AdminEvent::getGroup,
                    AdminEvent::getTimeReset,
                    (first, second) -> second.isEmpty() ? second : first));
    return calls
        .list(url)
        .map(GroupReport::getGroup)
        .startWith(DataDirectory.CATALOG_GROUP)
        .collectList()
        .flatMap(groups -> results.doOnNext(found -> requireReset(groups, found)))
        .onErrorStop()
        .then();
  }

  @Override
  public Mono<Void> acceptState() {
    return run(request(AdminRequest.Kind.ACCEPT_STATE));
  }

  /** Runs a task on a host of this cluster, and emits its events until it ends or is lost. */
  private Flux<AdminEvent> runOn(MemberId other, PeerUrls urls, AdminRequest task) {
    return calls
        .runAtAny(
            other.equals(id()) ? List.of(url) : AdminCalls.followable(url, urls),
            addressed(task).toBuilder().setResponder(other.value()).build())
        .onErrorComplete();
  }

  private static void requireReset(List<Long> groups, Map<Long, String> results) {
    Map<String, List<String>> failed = new TreeMap<>();
    for (long group : groups) {
      String problem = results.getOrDefault(group, "no host with a replica has responded");
      if (!problem.isEmpty()) {
        failed
            .computeIfAbsent(problem, first -> new ArrayList<>())
            .add(group == DataDirectory.CATALOG_GROUP ? "catalog" : Long.toString(group));
      }
    }
    if (!failed.isEmpty()) {
      throw new RaftwireException(
          failed.entrySet().stream()
              .map(one -> "groups " + one.getValue() + ": " + one.getKey())
              .collect(
                  Collectors.joining(
                      "; ", "the time may still be ahead in ", "; repeat this once they run")));
    }
  }

  @Override
  public Mono<Void> removeHost(MemberId former, boolean allowFewerReplicas) {
    return runWithout(
        former,
        request(AdminRequest.Kind.REMOVE_HOST)
            .setMember(former.value())
            .setAllowsFewer(allowFewerReplicas));
  }

  @Override
  public Mono<Void> cancelRemoval(MemberId id) {
    return change(AdminRequest.Kind.CANCEL_REMOVAL, id, "");
  }

  @Override
  public Mono<Void> replaceHost(MemberId former, MemberId successor) {
    return runWithout(
        former,
        request(AdminRequest.Kind.REPLACE_HOST).setMember(former.value()).setTo(successor.value()));
  }

  @Override
  public Mono<Void> admitHost(MemberId former) {
    return run(request(AdminRequest.Kind.ADMIT_HOST).setMember(former.value()));
  }

  @Override
  public Mono<Void> admitHost(PeerUrls urls) {
    return run(request(AdminRequest.Kind.ADMIT_HOST).setUrls(urls.toString()));
  }

  @Override
  public Mono<Void> addReplica(long group, MemberId to) {
    return run(request(AdminRequest.Kind.ADD_REPLICA).setSubject(group).setTo(to.value()));
  }

  @Override
  public Mono<Void> removeReplica(long group, MemberId from) {
    return run(request(AdminRequest.Kind.REMOVE_REPLICA).setSubject(group).setMember(from.value()));
  }

  @Override
  public Mono<Void> moveReplica(long group, MemberId from, MemberId to) {
    return run(
        request(AdminRequest.Kind.MOVE_REPLICA)
            .setSubject(group)
            .setMember(from.value())
            .setTo(to.value()));
  }

  @Override
  public Mono<Void> createGroups(long first, int count) {
    Arguments.check(count >= 1 && count <= 100_000, "number of groups", count, "1 to 100000");
    return run(
        request(AdminRequest.Kind.CREATE_GROUP).setSubject(first).setFurtherGroups(count - 1));
  }

  @Override
  public Mono<Void> unpinGroup(long group) {
    return run(request(AdminRequest.Kind.UNPIN_GROUP).setSubject(group));
  }

  @Override
  public Mono<Void> deleteGroup(long group) {
    return run(request(AdminRequest.Kind.DELETE_GROUP).setSubject(group));
  }

  @Override
  public Mono<Void> restoreGroup(long group, Path backup) {
    return run(request(AdminRequest.Kind.RESTORE_GROUP).setSubject(group).setFile(nameOf(backup)));
  }

  @Override
  public Mono<List<Long>> restoreGroups(Path backup) {
    return events(request(AdminRequest.Kind.RESTORE_GROUPS).setFile(nameOf(backup)))
        .filter(AdminEvent::hasRestored)
        .map(AdminEvent::getGroup)
        .collectList();
  }

  @Override
  public Mono<List<Long>> omittedGroups() {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .map(AdminResponse::getOmittedList);
  }

  @Override
  public Mono<Void> forceGroup(long group, ClusterId ended) {
    return run(request(AdminRequest.Kind.FORCE_GROUP).setSubject(group).setEnded(ended.value()));
  }

  @Override
  public Mono<Map<Long, String>> forceGroups() {
    return events(request(AdminRequest.Kind.FORCE_GROUPS))
        .filter(AdminEvent::hasForced)
        .collectMap(AdminEvent::getGroup, AdminEvent::getForced, TreeMap::new);
  }

  @Override
  public Mono<Void> forceHosts(ClusterId ended, Collection<PeerUrl> survivors) {
    return run(
        request(AdminRequest.Kind.FORCE_HOSTS)
            .setEnded(ended.value())
            .addAllSurvivorUrls(survivors.stream().map(PeerUrl::toString).toList()));
  }

  private Mono<Void> change(AdminRequest.Kind kind, MemberId member, String urls) {
    return run(request(kind).setMember(member.value()).setUrls(urls));
  }

  private static AdminRequest.Builder request(AdminRequest.Kind kind) {
    return AdminRequest.newBuilder().setKind(kind);
  }

  private AdminRequest addressed(AdminRequest request) {
    return request.toBuilder().mergeFrom(target.get()).build();
  }

  private Mono<Void> run(AdminRequest.Builder request) {
    return events(request).then();
  }

  private String nameOf(Path backup) {
    return (local != null ? backup.toAbsolutePath() : backup).toString();
  }

  private Flux<AdminEvent> events(AdminRequest.Builder request) {
    AdminRequest task = request.build();
    return Flux.defer(
            () ->
                local != null
                    ? local.tasks().apply(addressed(task))
                    : calls.run(url, addressed(task)))
        .onErrorStop();
  }

  private static Placement toPlacement(Places places) {
    return new Placement(
        ClusterId.of(places.getClusterId()),
        ids(places.getVotersList()),
        ids(places.getJoiningList()),
        ids(places.getLeavingList()),
        places.getReplicas(),
        places.getPinned(),
        switch (places.getHealth()) {
          case HEALTHY -> GroupHealth.HEALTHY;
          case LACKS_REPLICA -> GroupHealth.LACKS_REPLICA;
          case AT_RISK, UNRECOGNIZED -> GroupHealth.AT_RISK;
          case STOPPED -> GroupHealth.STOPPED;
        },
        Optional.of(places.getFatalFailure()).filter(text -> !text.isEmpty()));
  }

  private static Move toMove(AdminEvent event) {
    MoveReport move = event.getMove();
    return new Move(
        event.getGroup(),
        Optional.of(move.getFrom()).filter(id -> id != 0).map(MemberId::of),
        Optional.of(move.getTo()).filter(id -> id != 0).map(MemberId::of),
        switch (move.getCause()) {
          case REPAIR -> Move.Cause.REPAIR;
          case REMOVAL -> Move.Cause.REMOVAL;
          case REQUEST -> Move.Cause.REQUEST;
          case BALANCE, UNRECOGNIZED -> Move.Cause.BALANCE;
        },
        move.getRunning(),
        Optional.of(move.getObstacle()).filter(text -> !text.isEmpty()));
  }

  private static Set<MemberId> ids(List<Long> values) {
    return values.stream().map(MemberId::of).collect(Collectors.toSet());
  }

  private static Optional<GroupStatus.OwnState> own(GroupReport report) {
    return Optional.of(
        new GroupStatus.OwnState(
            report.getReady(),
            report.getReason(),
            report.getCommitIndex(),
            report.getAppliedIndex(),
            report.getUnreadyGroupsList(),
            report.getDraining(),
            report.hasWrongClockMillis()
                ? OptionalLong.of(report.getWrongClockMillis())
                : OptionalLong.empty(),
            report.hasTimeAheadMillis()
                ? OptionalLong.of(report.getTimeAheadMillis())
                : OptionalLong.empty(),
            report.getEndedPeersList().stream().map(PeerUrls::parse).toList(),
            report.getInitialMembersRemoved(),
            ComparisonRecords.toComparison(report.getComparison()),
            report.getDivergedGroupsMap().entrySet().stream()
                .collect(
                    Collectors.toMap(
                        Map.Entry::getKey,
                        one -> ComparisonRecords.toComparison(one.getValue())))));
  }

  private static GroupStatus toStatus(GroupReport report) {
    ClusterStatus view = AdminCalls.toStatus(report);
    List<GroupStatus.MemberDetail> members = new ArrayList<>();
    for (ClusterView.Row row : report.getView().getMembersList()) {
      MemberId id = MemberId.of(row.getId());
      members.add(
          new GroupStatus.MemberDetail(
              id,
              PeerUrls.parse(row.getUrls()),
              report.getMembers().getMembersList().stream()
                  .filter(member -> member.getId() == row.getId())
                  .mapToInt(member -> member.getApplicationVersion())
                  .findAny()
                  .orElse(0),
              Objects.requireNonNull(view.members().get(id)),
              row.getId() == report.getMember() ? own(report) : Optional.empty()));
    }
    return new GroupStatus(
        report.getGroup(),
        ClusterId.of(report.getClusterId()),
        MemberId.of(report.getMember()),
        report.getRunning(),
        view.leader(),
        view.term(),
        view.commitIndex(),
        members,
        report.hasPlaces() ? Optional.of(toPlacement(report.getPlaces())) : Optional.empty());
  }

  // The caller may be an event loop, on which a SecureRandom would read a file.
  private static long newId() {
    return ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
  }
}
