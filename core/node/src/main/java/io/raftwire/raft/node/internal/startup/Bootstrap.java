// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.host.HostResources;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.HelloResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.support.NativeMemberFormat;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Brings an empty replica into a cluster. The replica asks the configured URLs who is there, in
 * rounds, until one of three things holds:
 *
 * <ol>
 *   <li>A member has founded a cluster with this directory among the founders. The replica adopts
 *       that cluster.
 *   <li>Members of exactly one cluster respond. The replica joins through their leader, which first
 *       removes the member that had its URL.
 *   <li>All initial members are empty, in two consecutive rounds, and so were empty at one time.
 *       The replica founds the cluster.
 * </ol>
 *
 * <p>Each directory has a random id, and the cluster's id is a hash of those of its founders. So
 * founders that decide at the same time agree without a further exchange, and no other set of
 * directories gets the same cluster id. A member that has lost its directory has forgotten its
 * votes (Raft thesis, section 3.8); its new directory has another id, so it can only join as a new
 * member.
 *
 * <p>Accessed on the Raft thread, unless noted.
 */
public final class Bootstrap {

  private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);

  // A leader's proposal for an id can be outdated, but not again and again.
  private static final int MAX_ID_CHANGES = 4;

  // A host with 640 waiting founders lets each pause for up to 10 election timeouts, so that they
  // take about 64 rounds per timeout together. No pause is longer than 64 election timeouts.
  private static final int FOUNDER_ROUNDS = 64;
  private static final int MAX_FOUNDER_PAUSE = 64;

  private final NodeContext node;
  private final Origin origin;
  private final TransportFactory transport;
  private final LocalIdentity identity;
  private final Restore restore;
  private final WaitLog waiting;
  private final HelloCall hellos;
  private final Scheduler worker;
  private final AtomicInteger waitingFounders;
  private Sinks.Empty<Void> wakeUp = Sinks.empty();
  private String awaited = "";
  private int failures;
  private boolean missesFounders;
  private volatile boolean decidedFounding;
  // Computed at the first use, by any thread.
  private volatile long initialMembersHash;

  public Bootstrap(
      NodeContext node,
      Origin origin,
      TransportFactory transport,
      LocalIdentity identity,
      Restore restore,
      HostResources host) {
    this.node = node;
    this.origin = origin;
    this.transport = transport;
    this.identity = identity;
    this.restore = restore;
    this.waiting = new WaitLog(node, host.waitingLines);
    this.waitingFounders = host.waitingFounders;
    this.hellos = new HelloCall(node, transport, identity, waiting);
    this.worker = node.scheduler(Environment.Pool.RAFT);
  }

  // ---- a single node's directory that belongs to a cluster

  /**
   * Refuses a copy of the directory of a running member, and turns a removed member with a
   * generated id into a new one. Peers that do not respond cannot prevent the start.
   */
  public Mono<Void> checkDirectory() {
    return checkFormerUrls()
        .then(Mono.defer(() -> node.ownId().isGiven() ? Mono.empty() : checkRemoval()));
  }

  private Mono<Void> checkFormerUrls() {
    String former = identity.stored().getUrls();
    if (former.isEmpty() || former.equals(node.urls().toString())) {
      return Mono.empty();
    }
    return hellos
        .sendAll(List.of(PeerUrls.parse(former)), false)
        .any(reply -> isOwnCluster(reply) && reply.member().id().equals(node.id()))
        .flatMap(
            running ->
                running
                    ? Mono.error(
                        new RaftwireException(
                            "%s is a copy of the directory of member %s, which is running at %s (expected: an empty directory for a new member, or forceNewCluster for a separate cluster)"
                                .formatted(node.settings().directory(), node.id(), former)))
                    : identity.admit(identity.cluster(), identity.stored().toBuilder()));
  }

  private Mono<Void> checkRemoval() {
    return hellos
        .sendAll(origin.urls(), false)
        .filter(this::isOwnCluster)
        .map(HelloCall.Reply::hello)
        .takeUntil(HelloResponse::getHasLeader)
        .any(HelloResponse::getRemoved)
        .filter(removed -> removed)
        .flatMap(
            removed -> {
              log.info(
                  "{}: cluster {} has removed this member; discarding its data, to join as a new"
                      + " member",
                  node,
                  identity.cluster());
              return identity.renew();
            });
  }

  private boolean isOwnCluster(HelloCall.Reply reply) {
    return reply.cluster().equals(identity.cluster());
  }

  // ---- an empty replica

  /** Returns whether the replica is the only initial member, which founds without any request. */
  public boolean foundsAlone() {
    InitialMembers initial = origin.initialMembers();
    return mayFound() && initial.seeds().size() == 1 && initial.includes(node.id(), node.urls());
  }

  private boolean mayFound() {
    return !origin.initialMembers().isEmpty() && !identity.stored().getRejoining();
  }

  /**
   * Repeats the rounds until the replica belongs to a cluster, and emits the members that it knows.
   * Fails if the cluster refuses this member.
   *
   * @param onWaiting called before each pause, with what is awaited; it may throw to give up
   */
  public Mono<Origin.Known> run(Consumer<String> onWaiting) {
    return Mono.defer(
            () -> {
              wakeUp = Sinks.empty();
              return round(List.of());
            })
        .switchIfEmpty(Mono.defer(() -> pause(onWaiting)))
        .repeatWhenEmpty(repeats -> repeats)
        .subscribeOn(worker);
  }

  private Mono<Origin.Known> pause(Consumer<String> onWaiting) {
    waiting.report(awaited);
    onWaiting.accept(awaited + "; last responses: " + waiting.problems());
    long backOff = node.settings().backOffNanos(failures++);
    if (!missesFounders) {
      return pause(backOff);
    }
    // The founder that starts last finds the others, and wakes them. Until then, the rounds of
    // thousands of groups would only slow its host down.
    return Mono.using(
        waitingFounders::incrementAndGet,
        count -> {
          long spread = Math.min(count / FOUNDER_ROUNDS, MAX_FOUNDER_PAUSE) * node.electionNanos();
          return pause(spread <= backOff ? backOff : node.random().nextLong(spread / 2, spread));
        },
        count -> waitingFounders.decrementAndGet());
  }

  private Mono<Origin.Known> pause(long nanos) {
    return Mono.firstWithSignal(wakeUp.asMono(), Mono.delay(Duration.ofNanos(nanos), worker).then())
        .then(Mono.empty());
  }

  /** Adds what only an empty replica has to say to its response to a hello. From any thread. */
  public void greet(ClusterId caller, HelloResponse.Builder response) {
    response.setInitialMembersHash(initialMembersHash()).setBackupId(restore.backupId());
    // The caller may have founded the cluster that this replica waits for.
    if (!caller.equals(LocalIdentity.NO_CLUSTER)) {
      worker.schedule(() -> wakeUp.tryEmitEmpty());
    }
  }

  private long initialMembersHash() {
    if (initialMembersHash == 0) {
      initialMembersHash = hash(origin.initialMembers().toString());
    }
    return mayFound() ? initialMembersHash : 0;
  }

  /**
   * Returns whether this replica has just founded a cluster with others, without hearing of it from
   * one of them. They may still wait for that news. From any thread.
   */
  public boolean hasDecidedFounding() {
    return decidedFounding;
  }

  /** Takes one round, given the founders of the previous one; empty unless it has succeeded. */
  private Mono<Origin.Known> round(List<Member> previous) {
    boolean founding = mayFound();
    return hellos
        .sendAll(founding ? origin.initialMembers().urls() : origin.urls(), true)
        .filter(this::hasSameName)
        .collectList()
        .flatMap(
            replies -> {
              List<HelloCall.Reply> admitted =
                  replies.stream().filter(reply -> !isOwnCluster(reply)).toList();
              missesFounders = false;
              if (!admitted.isEmpty() || !founding) {
                return enter(admitted);
              }
              awaited =
                  "for all initial members "
                      + origin.initialMembers()
                      + " to found a cluster, or for one that has";
              List<Member> founders = founders(replies);
              if (founders.isEmpty()) {
                missesFounders = true;
                return Mono.empty();
              } else if (founders.equals(previous) || founders.size() == 1) {
                decidedFounding = founders.size() > 1;
                return found(clusterId(founders), founders);
              }
              return previous.isEmpty() ? round(founders) : Mono.empty();
            });
  }

  private boolean hasSameName(HelloCall.Reply reply) {
    String name = node.settings().clusterName();
    String other = reply.hello().getClusterName();
    return holds(
        name.equals(other),
        reply,
        "its clusterName is \"%s\" (expected: \"%s\")".formatted(other, name));
  }

  private boolean holds(boolean condition, HelloCall.Reply reply, String otherwise) {
    if (!condition) {
      waiting.note(reply.from(), otherwise);
    }
    return condition;
  }

  /** Returns all initial members by id if they agree and this is one of them, or else none. */
  private List<Member> founders(List<HelloCall.Reply> replies) {
    Member self = NativeMemberFormat.toMember(identity.self());
    Map<MemberId, Member> founders = new TreeMap<>();
    for (InitialMembers.Seed seed : origin.initialMembers().seeds()) {
      if (seed.is(self.id(), self.urls())) {
        founders.put(self.id(), self);
        continue;
      }
      for (HelloCall.Reply reply : replies) {
        Member member = reply.member();
        if (reply.from().equals(seed.urls()) && agrees(seed, reply)) {
          holds(
              founders.putIfAbsent(member.id(), member) == null,
              reply,
              "another initial member has its id, " + member.id());
        }
      }
    }
    boolean complete = founders.size() == origin.initialMembers().seeds().size();
    return complete && self.equals(founders.get(self.id()))
        ? List.copyOf(founders.values())
        : List.of();
  }

  private boolean agrees(InitialMembers.Seed seed, HelloCall.Reply reply) {
    MemberId id = reply.member().id();
    return holds(
            seed.id() == null || seed.id().equals(id),
            reply,
            "it is member %s (expected: %s)".formatted(id, seed.id()))
        && holds(
            reply.hello().getInitialMembersHash() == initialMembersHash(),
            reply,
            "it has other initial members, or only joins (expected: the same initialMembers on"
                + " all)")
        && holds(
            reply.hello().getBackupId() == restore.backupId(),
            reply,
            "it has another backup (expected: that all initial members restore the same one, or"
                + " none does)");
  }

  private ClusterId clusterId(List<Member> founders) {
    StringBuilder text = new StringBuilder().append(restore.backupId());
    founders.forEach(
        one -> text.append(" %s %s %d".formatted(one.id(), one.urls(), one.directoryId())));
    long random = hash(text.toString());
    return ClusterId.of(
        founders.size() == 1 ? (solePrefix(node, node.urls()) << 32) | (random >>> 32) : random);
  }

  private static long hash(String text) {
    UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    long hash = digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    return hash >>> 32 == 0 ? ~hash : hash;
  }

  private Mono<Origin.Known> found(ClusterId cluster, List<Member> founders) {
    StoredGroup.Builder stored =
        restore.describe(identity.stored().toBuilder()).clearInitialMembers();
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    for (Member founder : founders) {
      stored.addFounders(NativeMemberFormat.toRecord(founder));
      urls.put(founder.id(), founder.urls());
    }
    return identity
        .admit(cluster, stored)
        .doOnSuccess(
            done ->
                log.atLevel(node.routine())
                    .log("{}: founded cluster {} with {}", node, cluster, urls))
        .thenReturn(new Origin.Known(urls, 0));
  }

  /** Enters the cluster of the members that have responded. */
  private Mono<Origin.Known> enter(List<HelloCall.Reply> admitted) {
    MemberRecord self = identity.self();
    for (HelloCall.Reply reply : admitted) {
      List<MemberRecord> founders = reply.hello().getFoundersList();
      if (reply.hello().getBackupId() == restore.backupId()
          && founders.stream()
              .anyMatch(
                  one ->
                      one.getId() == self.getId()
                          && one.getDirectoryId() == self.getDirectoryId())) {
        return found(reply.cluster(), founders.stream().map(NativeMemberFormat::toMember).toList());
      }
    }
    awaited = "to join a cluster through " + origin.urls();
    if (admitted.stream().map(HelloCall.Reply::cluster).distinct().count() != 1) {
      admitted.forEach(
          reply ->
              waiting.note(
                  reply.from(),
                  "it belongs to cluster "
                      + reply.cluster()
                      + " (expected: one cluster at all URLs)"));
      return Mono.empty();
    }
    return join(admitted, MAX_ID_CHANGES);
  }

  private Mono<Origin.Known> join(List<HelloCall.Reply> members, int idChanges) {
    ClusterId cluster = members.get(0).cluster();
    Operation operation =
        Operation.newBuilder()
            .setKind(Operation.Kind.JOIN)
            .setAnyId(!node.ownId().isGiven())
            .addMembers(identity.published().setVoter(origin.voter()))
            .build();
    Supplier<@Nullable PeerUrls> contact =
        () -> members.get(node.random().nextInt(members.size())).from();
    return new OperationCall(node, cluster, operation, contact, this::requestJoin)
        .run()
        .onErrorResume(
            RequestException.class,
            e ->
                e.reason() != RequestException.Reason.REJECTED
                    ? Mono.empty()
                    : Mono.error(
                        new RequestException(
                            e.reason(),
                            e.isIndeterminate(),
                            "member %s cannot join cluster %s: %s"
                                .formatted(node.id(), cluster, e.getMessage()),
                            e)))
        .flatMap(
            response ->
                response.getUseId() == 0
                    ? joined(cluster, response)
                    : identity
                        .rename(MemberId.of(response.getUseId()))
                        .then(
                            Mono.defer(
                                () ->
                                    idChanges == 0 ? Mono.empty() : join(members, idChanges - 1))));
  }

  private Mono<ControlResponse> requestJoin(PeerUrls to, ControlRequest request) {
    return OperationCall.send(node, transport, to, request)
        .doOnNext(response -> waiting.note(to, response.getMessage()))
        .doOnError(e -> waiting.note(to, String.valueOf(e.getMessage())))
        .doOnTerminate(() -> waiting.report(awaited));
  }

  private Mono<Origin.Known> joined(ClusterId cluster, ControlResponse response) {
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    NativeMemberFormat.toMembers(response.getMembers())
        .all()
        .forEach((id, member) -> urls.put(id, member.urls()));
    return identity
        .admit(cluster, identity.stored().toBuilder().clearInitialMembers().clearRejoining())
        .doOnSuccess(
            done -> log.atLevel(node.routine()).log("{}: joined cluster {}", node, cluster))
        .thenReturn(new Origin.Known(urls, response.getTicket().getConfigIndex()));
  }

  // ---- a sole founder that has lost its directory

  // Such a member asks no peer, and founds again. The upper half of the cluster id identifies its
  // URLs, so that the members that have joined it before can recognize it, and make it stop.
  private static long solePrefix(NodeContext node, PeerUrls founder) {
    return hash(node.settings().clusterName() + " " + founder) >>> 32;
  }

  /** Returns whether a cluster was founded by one member alone, at some URLs. From any thread. */
  public boolean wasFoundedAt(ClusterId cluster, PeerUrls urls) {
    return cluster.value() >>> 32 == solePrefix(node, urls);
  }

  /**
   * Returns whether this member has founded a cluster alone and without a backup, has never had
   * another member, and has done so where the other cluster was founded. From any thread.
   */
  public boolean hasFoundedAgain(ClusterId other, Members members) {
    return identity.stored().getFoundersCount() == 1
        && identity.stored().getBackupId() == 0
        && members.all().size() + members.removed().size() <= 1
        && wasFoundedAt(identity.cluster(), node.urls())
        && wasFoundedAt(other, node.urls());
  }
}
