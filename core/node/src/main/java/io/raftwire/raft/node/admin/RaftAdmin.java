// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.admin;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.GroupHealth;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.Move;
import io.raftwire.raft.node.Placement;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.internal.admin.AdminCalls;
import io.raftwire.raft.node.internal.admin.BackupTask;
import io.raftwire.raft.node.internal.placement.Catalog;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.AdminResponse;
import io.raftwire.raft.node.internal.proto.ClusterView;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.MoveReport;
import io.raftwire.raft.node.internal.proto.Places;
import io.raftwire.raft.node.internal.support.Arguments;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Administers a running node or host through its peer URL, as the admin tool does.
 *
 * <pre>{@code
 * RaftAdmin.connect(RaftHttpTransport.factory(), PeerUrls.of("http://a:2380"), Duration.ofSeconds(10))
 *     .flatMap(admin -> admin.backup(Path.of("monday.backup"), Set.of(), bytes -> {}))
 *     .block();
 * }</pre>
 *
 * <p>An instance is bound to the member and the cluster id that it has found. If the URL later
 * leads to another one, that one refuses every change and backup. On a host, {@link #members} and
 * {@link #status} describe the cluster of hosts unless a {@link #group} is selected, which {@link
 * #snapshot} and {@link #transferLeadership} require. The members of a group change only through
 * {@link #moveReplica} and its like.
 *
 * <p>Instances are immutable and hold no resources. Methods do not block. Publishers are cold, and
 * signal on the transport's or Reactor's threads. They fail with a {@link RaftwireException}; for a
 * change, a {@link RequestException} states whether it may still take effect. Changes may be
 * repeated. A node abandons one when the subscriber cancels or the connection closes. Hosts
 * complete the moves that their catalog has recorded.
 */
public final class RaftAdmin {

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Duration MAX_PROBE_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final AdminCalls calls;
  private final PeerUrl url;
  private final boolean host;
  // The responder, the selected group if any, and the cluster id.
  private final AdminRequest target;

  private RaftAdmin(AdminCalls calls, PeerUrl url, AdminRequest asked, AdminResponse found) {
    this.calls = calls;
    this.url = url;
    this.host = found.getHost();
    this.target =
        asked.toBuilder()
            .clearLocal()
            .setResponder(found.getResponder())
            .setClusterId(found.getGroups(0).getClusterId())
            .build();
  }

  /**
   * Finds the node or host at the first of some URLs that responds.
   *
   * @param transport has the TLS settings of a peer; only its {@link TransportFactory#request} is
   *     used
   * @param timeout for each response, at least a second. Long work takes many responses, so this
   *     does not limit it.
   */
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
        .map(found -> new RaftAdmin(calls, found.getKey(), request, found.getValue()));
  }

  /** Returns an instance for a group that has a replica on this host. */
  public Mono<RaftAdmin> group(long group) {
    AdminRequest request = AdminRequest.newBuilder().setGroup(group).setLocal(true).build();
    return calls.ask(url, request).map(found -> new RaftAdmin(calls, url, request, found));
  }

  /** Returns the id of the cluster or the selected group; 0 if the member was waiting for one. */
  public ClusterId cluster() {
    return ClusterId.of(target.getClusterId());
  }

  /**
   * Founds the cluster of nodes or hosts unless it exists, like {@link RaftNode#found}. An instance
   * stays bound to the cluster id that it has found, so {@link #connect} again for further changes.
   */
  public Mono<Void> found() {
    // A node reopens its port when it enters a cluster, and would refuse the caller's next request.
    Mono<?> reopened =
        Mono.defer(this::members)
            .filter(status -> !status.members().isEmpty() || status.cluster().value() == 0)
            .onErrorComplete()
            .repeatWhenEmpty(attempts -> attempts.delayElements(POLL_INTERVAL, calls.timers()))
            .take(calls.timeout(), calls.timers());
    return run(request(AdminRequest.Kind.FOUND)).then(reopened).then();
  }

  /** Returns the id of the node or host. */
  public MemberId id() {
    return MemberId.of(target.getResponder());
  }

  /** Returns whether this is a {@link RaftHost}, and not a single node. */
  public boolean isHost() {
    return host;
  }

  /** Returns the members as this member reports them; needs no leader. */
  public Mono<GroupStatus> members() {
    return calls.ask(url, target).map(response -> toStatus(response.getGroups(0)));
  }

  /**
   * Returns the {@link #members}, and also asks each of them for its own state, for up to 3
   * seconds.
   */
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
                                status.placement())));
  }

  /** Asks another member directly; empty unless that member of this cluster responds. */
  private Mono<Map.Entry<PeerUrl, AdminResponse>> probe(
      GroupStatus status, GroupStatus.MemberDetail member) {
    return calls
        .askAny(
            AdminCalls.followable(url, member.urls()),
            request(AdminRequest.Kind.STATUS).setLocal(true).build())
        .filter(
            found ->
                found.getValue().getGroups(0).getMember() == member.id().value()
                    && found.getValue().getGroups(0).getClusterId() == status.cluster().value())
        .onErrorComplete()
        .take(MAX_PROBE_TIMEOUT, calls.timers());
  }

  /** Returns the hosts, like {@link RaftHost#hosts}; none for a single node. */
  public Mono<Map<MemberId, PeerUrls>> hosts() {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapIterable(AdminResponse::getHostsList)
        .collectMap(
            one -> MemberId.of(one.getId()), one -> PeerUrls.parse(one.getUrls()), TreeMap::new);
  }

  /** Returns the hosts that are removed and not yet {@linkplain #admitHost(MemberId) admitted}. */
  public Mono<Map<MemberId, PeerUrls>> removedHosts() {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapIterable(response -> response.getGroups(0).getMembers().getBarredList())
        .collectMap(
            one -> RaftHost.hostOf(MemberId.of(one.getId())),
            one -> PeerUrls.parse(one.getUrls()),
            TreeMap::new);
  }

  /** Returns the hosts' zones, like {@link RaftHost#zones}. */
  public Mono<Map<MemberId, String>> zones() {
    return byHost(GroupReport::getZonesMap);
  }

  /** Returns each host's number of replicas, including those that are joining or leaving. */
  public Mono<Map<MemberId, Integer>> replicaCounts() {
    return byHost(GroupReport::getReplicaCountsMap);
  }

  private <T> Mono<Map<MemberId, T>> byHost(Function<GroupReport, Map<Long, T>> field) {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .flatMapIterable(response -> field.apply(response.getGroups(0)).entrySet())
        .collectMap(one -> MemberId.of(one.getKey()), Map.Entry::getValue, TreeMap::new);
  }

  /** Returns the running and the next moves, like {@link RaftHost#moves}. Needs no leader. */
  public Flux<Move> moves() {
    return calls.run(url, request(AdminRequest.Kind.MOVES).build()).map(RaftAdmin::toMove);
  }

  /**
   * Returns all groups of all hosts in order, each with its placement. Those that run on this host
   * also have their {@link #members}. Needs no leader, and wakes no quiescent group.
   */
  public Flux<GroupStatus> groups() {
    return calls.list(url).map(RaftAdmin::toStatus);
  }

  /**
   * Adds a member as a learner. It may be started before or afterwards.
   *
   * @param id null for that of the member that has the URLs already, or else a random unused one.
   * @param voter whether the leader promotes it once it has caught up; {@link #promote} waits for
   *     that
   * @return the member's id
   */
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
                            .orElseGet(() -> MemberId.of(RANDOM.nextLong(1, Long.MAX_VALUE))));
    return chosen.delayUntil(
        member ->
            change(
                voter ? AdminRequest.Kind.ADD : AdminRequest.Kind.ADD_LEARNER,
                member,
                urls.toString()));
  }

  /** Promotes a learner, like {@link Membership#promote}. */
  public Mono<Void> promote(MemberId id) {
    return change(AdminRequest.Kind.PROMOTE, id, "");
  }

  /**
   * Removes a member, like {@link Membership#remove}. A member cannot report its own removal, so
   * the request then goes to another member, which this client must be able to reach.
   */
  public Mono<Void> remove(MemberId id) {
    return runWithout(id, request(AdminRequest.Kind.REMOVE).setMember(id.value()));
  }

  /** Runs a task that removes a node or host, on another one if this is that one. */
  private Mono<Void> runWithout(MemberId removed, AdminRequest.Builder request) {
    if (!removed.equals(id())) {
      return run(request);
    }
    AdminRequest task = request.build();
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

  /** Changes a member's URLs, like {@link Membership#updateUrls}. */
  public Mono<Void> updateUrls(MemberId id, PeerUrls urls) {
    return change(AdminRequest.Kind.UPDATE_URLS, id, urls.toString());
  }

  /** Transfers the leadership, like {@link Membership#transferLeadership}. */
  public Mono<Void> transferLeadership(MemberId to) {
    return change(AdminRequest.Kind.TRANSFER_LEADERSHIP, to, "");
  }

  /** Makes this member take a {@linkplain RaftReplica#snapshot snapshot}, and returns its index. */
  public Mono<Long> snapshot() {
    return calls
        .run(url, request(AdminRequest.Kind.SNAPSHOT).build())
        .single()
        .map(event -> event.getSnapshot().getIndex());
  }

  /**
   * Downloads a {@linkplain RaftNode#backup backup}, in constant memory on both sides. The member
   * streams its snapshots, and serves two backups at a time. The file gets its name once it is
   * durable and verified; after a failure nothing remains, and an earlier file is unchanged.
   *
   * @param groups those of a host to include; empty for the selected group, or else for all groups
   *     of all hosts; see {@link RaftHost#backup(Path, Set)}. This client only connects to this
   *     host.
   * @param progress receives the number of bytes so far, on a thread that may block
   */
  public Mono<BackupInfo> backup(Path file, Set<Long> groups, LongConsumer progress) {
    AdminRequest.Builder request = request(AdminRequest.Kind.BACKUP).addAllSelected(groups);
    if (groups.isEmpty() && target.hasGroup()) {
      request.addSelected(target.getGroup());
    }
    return BackupTask.write(
        calls.run(url, request.build()).publishOn(TransportThreads.WORKERS, 1),
        file,
        () -> RANDOM.nextLong(1, Long.MAX_VALUE),
        progress,
        /* readBack= */ true);
  }

  /**
   * Sets the replicated time back, like {@link RaftNode#resetTime}. On a host without a selected
   * group, it does so for all groups of all hosts, which this client must be able to reach. A group
   * needs one reachable replica and a quorum. The error names those that have failed, and the
   * others are reset nevertheless.
   */
  public Mono<Void> resetTime() {
    AdminRequest task = request(AdminRequest.Kind.RESET_TIME).build();
    if (!host || target.hasGroup()) {
      return calls.run(url, task).then();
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
        .startWith(Catalog.GROUP)
        .collectList()
        .flatMap(groups -> results.doOnNext(found -> requireReset(groups, found)))
        .then();
  }

  /** Runs a task on a host of this cluster, and emits its events until it ends or is lost. */
  private Flux<AdminEvent> runOn(MemberId other, PeerUrls urls, AdminRequest task) {
    return calls
        .runAtAny(
            other.equals(id()) ? List.of(url) : AdminCalls.followable(url, urls),
            task.toBuilder().setResponder(other.value()).build())
        .onErrorComplete();
  }

  private static void requireReset(List<Long> groups, Map<Long, String> results) {
    Map<String, List<String>> failed = new TreeMap<>();
    for (long group : groups) {
      String problem = results.getOrDefault(group, "no host with a replica has responded");
      if (!problem.isEmpty()) {
        failed
            .computeIfAbsent(problem, first -> new ArrayList<>())
            .add(group == Catalog.GROUP ? "catalog" : Long.toString(group));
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

  /** Moves a host's replicas to the others and removes it, like {@link RaftHost#removeHost}. */
  public Mono<Void> removeHost(MemberId former) {
    return removeHost(former, false);
  }

  /** Removes a host like {@link RaftHost#removeHost(MemberId, boolean)}. */
  public Mono<Void> removeHost(MemberId former, boolean allowFewerReplicas) {
    return runWithout(
        former,
        request(AdminRequest.Kind.REMOVE_HOST)
            .setMember(former.value())
            .setAllowsFewer(allowFewerReplicas));
  }

  /** Cancels the removal of a host, like {@link RaftHost#cancelRemoval}. */
  public Mono<Void> cancelRemoval(MemberId id) {
    return change(AdminRequest.Kind.CANCEL_REMOVAL, id, "");
  }

  /** Moves a host's replicas to one other and removes it, like {@link RaftHost#replaceHost}. */
  public Mono<Void> replaceHost(MemberId former, MemberId successor) {
    return runWithout(
        former,
        request(AdminRequest.Kind.REPLACE_HOST).setMember(former.value()).setTo(successor.value()));
  }

  /** Lets a removed host join again, like {@link RaftHost#admitHost(MemberId)}. */
  public Mono<Void> admitHost(MemberId former) {
    return run(request(AdminRequest.Kind.ADMIT_HOST).setMember(former.value()));
  }

  /** Lets a removed host join again, like {@link RaftHost#admitHost(PeerUrls)}. */
  public Mono<Void> admitHost(PeerUrls urls) {
    return run(request(AdminRequest.Kind.ADMIT_HOST).setUrls(urls.toString()));
  }

  /** Gives a group a further replica, like {@link RaftHost#addReplica}. */
  public Mono<Void> addReplica(long group, MemberId to) {
    return run(request(AdminRequest.Kind.ADD_REPLICA).setSubject(group).setTo(to.value()));
  }

  /** Removes a group's replica from a host, like {@link RaftHost#removeReplica}. */
  public Mono<Void> removeReplica(long group, MemberId from) {
    return run(request(AdminRequest.Kind.REMOVE_REPLICA).setSubject(group).setMember(from.value()));
  }

  /** Moves a group's replica, like {@link RaftHost#moveReplica}. */
  public Mono<Void> moveReplica(long group, MemberId from, MemberId to) {
    return run(
        request(AdminRequest.Kind.MOVE_REPLICA)
            .setSubject(group)
            .setMember(from.value())
            .setTo(to.value()));
  }

  /** Creates a group unless it exists, like {@link RaftHost#createGroup(long)}. */
  public Mono<Void> createGroup(long group) {
    return createGroups(group, 1);
  }

  /**
   * Creates consecutive groups like {@link #createGroup}. After a failure, some of them may exist.
   *
   * @param count 1 to 100,000
   */
  public Mono<Void> createGroups(long first, int count) {
    Arguments.check(count >= 1 && count <= 100_000, "number of groups", count, "1 to 100000");
    return run(
        request(AdminRequest.Kind.CREATE_GROUP).setSubject(first).setFurtherGroups(count - 1));
  }

  /** Lets the hosts balance a pinned group again, like {@link RaftHost#unpinGroup}. */
  public Mono<Void> unpinGroup(long group) {
    return run(request(AdminRequest.Kind.UNPIN_GROUP).setSubject(group));
  }

  /** Deletes a group on all hosts, like {@link RaftHost#deleteGroup}. */
  public Mono<Void> deleteGroup(long group) {
    return run(request(AdminRequest.Kind.DELETE_GROUP).setSubject(group));
  }

  /**
   * Founds a group like {@link RaftHost#restoreGroup}, from the file {@code groups.backup} in this
   * host's directory. Copy a backup there first; the host neither changes nor deletes it.
   */
  public Mono<Void> restoreGroup(long group) {
    return run(request(AdminRequest.Kind.RESTORE_GROUP).setSubject(group));
  }

  /**
   * Founds all groups that the cluster lacks, like {@link RaftHost#restoreGroups}, from the same
   * file as {@link #restoreGroup}. Returns them in order.
   */
  public Mono<List<Long>> restoreGroups() {
    return calls
        .run(url, request(AdminRequest.Kind.RESTORE_GROUPS).build())
        .filter(AdminEvent::hasRestored)
        .map(AdminEvent::getGroup)
        .collectList();
  }

  /** Returns the first 10,000 of the {@link RaftHost#omittedGroups}; none for a single node. */
  public Mono<List<Long>> omittedGroups() {
    return calls
        .ask(url, AdminRequest.newBuilder().setLocal(true).build())
        .map(AdminResponse::getOmittedList);
  }

  /** Makes this host's replica the only member of a group, like {@link RaftHost#forceGroup}. */
  public Mono<Void> forceGroup(long group, ClusterId ended) {
    return run(request(AdminRequest.Kind.FORCE_GROUP).setSubject(group).setEnded(ended.value()));
  }

  /**
   * Forces each group that has lost its majority for good, from its most advanced replica on any
   * running host, like {@link RaftHost#forceGroup}. A stopped replica on a running host is not
   * lost. The catalog needs a quorum; see {@link #forceHosts}.
   *
   * @return for each such group in order, an empty text if it was forced, or else the reason and
   *     the remedy. A group without a surviving replica stays stopped.
   */
  public Mono<Map<Long, String>> forceGroups() {
    return calls
        .run(url, request(AdminRequest.Kind.FORCE_GROUPS).build())
        .filter(AdminEvent::hasForced)
        .collectMap(AdminEvent::getGroup, AdminEvent::getForced, TreeMap::new);
  }

  /**
   * Makes the running hosts a new cluster, after the catalog has lost its majority for good. They
   * continue from the most advanced catalog, keep their replicas, and remove all other hosts. No
   * group is forced, so {@link #connect} again and call {@link #forceGroups}.
   *
   * <p>The new cluster keeps contacting the other hosts. Each one that learns of the force stops
   * its groups, keeps its data, terminates, and does not start again. Hosts that are partitioned
   * from the new cluster may go on acknowledging writes, which the new cluster never receives.
   *
   * <p>It fails while a majority of the catalog is running, or a host neither responds nor is known
   * to be down. After any other failure, repeat it while the same hosts run.
   *
   * @param ended the hosts' {@link #cluster} before the first attempt
   */
  public Mono<Void> forceHosts(ClusterId ended) {
    return run(request(AdminRequest.Kind.FORCE_HOSTS).setEnded(ended.value()));
  }

  private Mono<Void> change(AdminRequest.Kind kind, MemberId member, String urls) {
    return run(request(kind).setMember(member.value()).setUrls(urls));
  }

  private AdminRequest.Builder request(AdminRequest.Kind kind) {
    return target.toBuilder().setKind(kind);
  }

  private Mono<Void> run(AdminRequest.Builder request) {
    return calls.run(url, request.build()).then();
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
            report.getInitialMembersRemoved()));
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
}
