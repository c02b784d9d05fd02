// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.membership.InitialMembers;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.OperationCall;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.KnownUrls;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.HelloResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * Brings an empty replica into a cluster. It asks the configured URLs who is there, in rounds, and
 * joins the cluster that it finds. It founds one only after an explicit act:
 *
 * <ul>
 *   <li>{@link #found} makes all initial members the founders, if all are empty in two consecutive
 *       rounds, and so were empty at one time. The others adopt the cluster when they find their
 *       directory among its founders.
 *   <li>A backup in the directory, or a forced copy, makes this replica the only founder.
 * </ul>
 *
 * <p>Each directory has a random id, and the cluster's id is a hash of those of its founders. So
 * concurrent and repeated calls of {@code found} agree without a further exchange. A member that
 * has lost its directory has forgotten its votes (Raft thesis, section 3.8); its new directory has
 * another id, so it can only join as a new member.
 *
 * <p>Accessed on the Raft thread, unless noted.
 */
public final class Bootstrap {

  private static final Logger log = LoggerFactory.getLogger(Bootstrap.class);

  // A leader's proposal for an id can be outdated, but not again and again.
  private static final int MAX_ID_CHANGES = 4;

  // In election timeouts. A cluster that misses a member calls it more often than this.
  private static final int CONTACT_LIFETIME = 30;
  // In election timeouts. A leader calls a silent member once in each.
  private static final int LISTEN = 2;

  /** A call of {@link #found}. */
  private record Founding(MonoSink<Void> caller, long deadline) {}

  /** A member of some cluster that has sent a hello. */
  private record Contact(String urls, long time) {}

  private final NodeContext node;
  private final Origin origin;
  private final HostTransport transport;
  private final LocalIdentity identity;
  private final Restore restore;
  private final WaitLog waiting;
  private final HelloCall hellos;
  private final Scheduler worker;
  private final long initialMembersHash;
  private final List<Founding> foundings = new ArrayList<>();

  private final Sinks.Empty<Void> contacted = Sinks.empty();
  private Sinks.Empty<Void> wakeUp = Sinks.empty();
  private String awaited = "";
  private int failures;
  private volatile @Nullable Contact contact;

  public Bootstrap(
      NodeContext node,
      Origin origin,
      HostTransport transport,
      LocalIdentity identity,
      Restore restore) {
    this.node = node;
    this.origin = origin;
    this.transport = transport;
    this.identity = identity;
    this.restore = restore;
    this.waiting = new WaitLog(node);
    this.hellos = new HelloCall(node, transport, identity, waiting);
    this.worker = node.scheduler(Environment.Pool.RAFT);
    this.initialMembersHash = hash(origin.initialMembers().toString());
  }

  /**
   * Repeats the rounds until the replica belongs to a cluster, and emits the members that it knows.
   * Fails if the cluster refuses this member.
   *
   * @param onWaiting called before each pause
   */
  public Mono<KnownUrls> run(Runnable onWaiting) {
    return Mono.defer(
            () -> {
              wakeUp = Sinks.empty();
              return round(List.of());
            })
        .switchIfEmpty(Mono.defer(() -> pause(onWaiting)))
        .repeatWhenEmpty(repeats -> repeats)
        .doOnNext(known -> finishFoundings(null))
        .delaySubscription(Mono.defer(this::listen))
        .subscribeOn(worker);
  }

  private Mono<KnownUrls> pause(Runnable onWaiting) {
    waiting.report(awaited);
    onWaiting.run();
    for (Founding overdue :
        foundings.stream().filter(one -> node.now() - one.deadline() >= 0).toList()) {
      foundings.remove(overdue);
      String problem = "no cluster was founded while waiting " + awaited + waiting.problems();
      overdue
          .caller()
          .error(new RequestException(RequestException.Reason.TIMEOUT, false, problem, null));
    }
    Duration pause = Duration.ofNanos(node.settings().backOffNanos(failures++));
    return Mono.firstWithSignal(wakeUp.asMono(), Mono.delay(pause, worker).then())
        .then(Mono.empty());
  }

  /** Founds the cluster unless it exists, and signals on the Raft thread. From any thread. */
  public Mono<Void> found() {
    return Mono.<Void>create(
            caller -> {
              if (identity.isAdmitted()) {
                caller.success();
                return;
              }
              Founding founding =
                  new Founding(caller, node.now() + node.settings().requestTimeout().toNanos());
              foundings.add(founding);
              caller.onCancel(() -> worker.schedule(() -> foundings.remove(founding)));
              failures = 0;
              wakeUp.tryEmitEmpty();
            })
        .subscribeOn(worker);
  }

  private void finishFoundings(@Nullable String refusal) {
    List<Founding> finished = List.copyOf(foundings);
    foundings.clear();
    for (Founding founding : finished) {
      if (refusal == null) {
        founding.caller().success();
      } else {
        founding
            .caller()
            .error(new RequestException(RequestException.Reason.REJECTED, false, refusal, null));
      }
    }
  }

  /**
   * Notes a hello, and adds what only an empty replica has to say to the response. From any thread.
   */
  public void greet(ClusterId caller, MemberRecord sender, HelloResponse.Builder response) {
    response
        .setInitialMembersHash(initialMembersHash)
        .setBackupId(restore.backupId())
        .setContact(recentContact());
    if (!caller.equals(LocalIdentity.NO_CLUSTER)) {
      if (!sender.getUrls().isEmpty()) {
        contact = new Contact(PeerUrls.parse(sender.getUrls()).toString(), node.now());
        contacted.tryEmitEmpty();
      }
      // The caller may have founded the cluster that this replica waits for. A copy waits for
      // none, and two of them would wake each other without a pause.
      if (!identity.isAdmitted()) {
        worker.schedule(() -> wakeUp.tryEmitEmpty());
      }
    }
  }

  private String recentContact() {
    Contact last = contact;
    return last == null || node.now() - last.time() > CONTACT_LIFETIME * node.electionNanos()
        ? ""
        : last.urls();
  }

  private boolean isInitialMember() {
    return origin.initialMembers().includes(node.id(), node.urls());
  }

  /** Takes one round, given the founders of the previous one; empty unless it has succeeded. */
  private Mono<KnownUrls> round(List<Member> previous) {
    // A copy has a cluster id. Its URLs would displace those of a living cluster's contact.
    return hellos
        .sendAll(origin.urls(), !identity.isAdmitted())
        .filter(this::hasSameName)
        .collectList()
        .flatMap(
            replies -> {
              List<HelloCall.Reply> members =
                  replies.stream().filter(HelloCall.Reply::isAdmitted).toList();
              if (isRestoring()) {
                return isRehearsal()
                    ? rehearseOrWait()
                    : livingContacts(replies)
                        .collectList()
                        .flatMap(living -> restoreOrWait(replies, members, living));
              } else if (!members.isEmpty()) {
                return enter(members);
              } else if (foundings.isEmpty()) {
                awaited = "for a cluster at " + origin.urls() + ". " + advice();
                return Mono.empty();
              }
              return foundIfAllAgree(replies, previous);
            });
  }

  private String advice() {
    String caller = recentContact();
    return caller.isEmpty()
        ? "To found one, run \"raftwire-admin init --url %s\" once, or call found()"
            .formatted(node.urls())
        : "A member at %s expects one here. To join its cluster, add that URL to initialMembers or join"
            .formatted(caller);
  }

  private Mono<KnownUrls> foundIfAllAgree(List<HelloCall.Reply> replies, List<Member> previous) {
    if (!isInitialMember()) {
      finishFoundings(
          "%s is at %s (expected: one of the initial members, %s)"
              .formatted(node.settings(), node.urls(), origin.initialMembers()));
      return Mono.empty();
    }
    awaited = "for all initial members " + origin.initialMembers();
    List<Member> founders = founders(replies);
    if (founders.isEmpty() || !founders.equals(previous)) {
      return founders.isEmpty() || !previous.isEmpty() ? Mono.empty() : round(founders);
    }
    boolean allSkip = replies.stream().allMatch(reply -> reply.hello().getSkipsIndexes());
    return livingContacts(replies)
        .doOnNext(
            living ->
                finishFoundings(
                    "cluster %s has a member at %s, which has contacted the initial members (expected: no living cluster; to join it, add that URL to initialMembers or join; without a majority, see core/docs/runbooks-node.md#lost-majority, or core/docs/runbooks-hosts.md#lost-majority for hosts)"
                        .formatted(living.cluster(), living.from())))
        .then(
            Mono.defer(
                () ->
                    foundings.isEmpty()
                        ? Mono.empty()
                        : found(clusterId(founders), founders, allSkip)));
  }

  /**
   * Emits the members of other clusters that have contacted the initial members, and still respond.
   * The initial members may all have lost their directories, while later members run.
   */
  private Flux<HelloCall.Reply> livingContacts(List<HelloCall.Reply> replies) {
    return Flux.concat(
            Mono.fromSupplier(this::recentContact),
            Flux.fromIterable(replies).map(reply -> reply.hello().getContact()))
        .mapNotNull(urls -> OperationCall.redirect(node.urls(), node.urls(), urls))
        // A copy would wait for itself, if the contact was this member in its former cluster.
        .filter(urls -> Collections.disjoint(urls.urls(), node.urls().urls()))
        .distinct()
        .flatMap(urls -> hellos.send(urls, false).onErrorComplete())
        .filter(reply -> reply.isAdmitted() && hasSameName(reply));
  }

  private boolean isRestoring() {
    return restore.backupId() != 0 || identity.stored().getCopy();
  }

  // A member that is not an initial one rehearses beside their cluster, and must never join it.
  // A copy keeps its member id. So only its URL shows whether it is a rehearsal.
  private boolean isRehearsal() {
    return (identity.isAdmitted() || !isInitialMember())
        && origin.initialMembers().urls().stream()
            .allMatch(urls -> Collections.disjoint(urls.urls(), node.urls().urls()));
  }

  // A restore would otherwise found before a living cluster that misses this member has called it.
  private Mono<?> listen() {
    long nanos =
        Math.min(LISTEN * node.electionNanos(), node.settings().requestTimeout().toNanos() / 3);
    return isRestoring()
        ? Mono.firstWithSignal(contacted.asMono(), Mono.delay(Duration.ofNanos(nanos), worker))
            .publishOn(worker)
        : Mono.empty();
  }

  // A cluster that calls this URL has a member here, and its clients would reach a second cluster.
  private Mono<KnownUrls> rehearseOrWait() {
    String caller = recentContact();
    if (caller.isEmpty()) {
      return foundAlone();
    }
    awaited =
        "to found a separate cluster, because a member at %s calls this URL (expected: a spare URL, or an empty directory to join that member)"
            .formatted(caller);
    return Mono.empty();
  }

  private Mono<KnownUrls> foundAlone() {
    List<Member> self = List.of(NativeMemberFormat.toMember(identity.self()));
    // A copy has its new cluster id already.
    return identity.isAdmitted()
        ? Mono.just(origin.known())
        : admit(clusterId(self), self, restore.describe(clusterId(self)));
  }

  private Mono<KnownUrls> restoreOrWait(
      List<HelloCall.Reply> replies, List<HelloCall.Reply> members, List<HelloCall.Reply> living) {
    List<HelloCall.Reply> obstacles =
        Stream.concat(replies.stream(), living.stream())
            .filter(reply -> reply.isAdmitted() || reply.hello().getBackupId() != 0)
            .toList();
    // A cluster that was seen once may only be partitioned or restarting when it is silent.
    boolean contested = identity.stored().getContested();
    boolean allRespond = replies.size() + 1 >= origin.initialMembers().seeds().size();
    if (obstacles.isEmpty() && (allRespond || !contested)) {
      return foundAlone();
    } else if (!identity.isAdmitted()
        && members.stream().anyMatch(reply -> reply.hello().getBackupId() == restore.backupId())) {
      restore.ignore();
      return enter(members);
    }
    awaited =
        "to restore its backup, which needs all other initial members to run with empty directories, and no member of a former cluster";
    obstacles.forEach(
        reply ->
            waiting.note(
                reply.from(),
                reply.isAdmitted()
                    ? "it belongs to cluster " + reply.cluster()
                    : "it has a backup too (expected: one on a single member; restart the others with empty directories)"));
    return contested ? Mono.empty() : identity.contest().then(Mono.empty());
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
            reply.hello().getInitialMembersHash() == initialMembersHash,
            reply,
            "it has other initial members, or only joins (expected: the same initialMembers on all)")
        && holds(reply.hello().getBackupId() == 0, reply, "it is restoring a backup");
  }

  private static ClusterId clusterId(List<Member> founders) {
    StringBuilder text = new StringBuilder();
    founders.forEach(
        one -> text.append(" %s %s %s".formatted(one.id(), one.urls(), one.directoryId())));
    return ClusterId.of(hash(text.toString()));
  }

  private static long hash(String text) {
    UUID digest = UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    long hash = digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    return hash == 0 ? 1 : hash;
  }

  private Mono<KnownUrls> found(ClusterId cluster, List<Member> founders, boolean skipsIndexes) {
    return admit(cluster, founders, StoredGroup.newBuilder().setSkipsIndexes(skipsIndexes));
  }

  private Mono<KnownUrls> admit(
      ClusterId cluster, List<Member> founders, StoredGroup.Builder stored) {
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
        .thenReturn(new KnownUrls(urls, 0));
  }

  /** Enters the cluster of the members that have responded. */
  private Mono<KnownUrls> enter(List<HelloCall.Reply> admitted) {
    MemberRecord self = identity.self();
    for (HelloCall.Reply reply : admitted) {
      List<MemberRecord> founders = reply.hello().getFoundersList();
      if (founders.stream()
          .anyMatch(
              one ->
                  one.getId() == self.getId() && one.getDirectoryId() == self.getDirectoryId())) {
        return found(
            reply.cluster(),
            founders.stream().map(NativeMemberFormat::toMember).toList(),
            reply.hello().getSkipsIndexes());
      }
    }
    finishFoundings(null);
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

  private Mono<KnownUrls> join(List<HelloCall.Reply> members, int idChanges) {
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
                response.getBarredAs() == 0
                    ? Mono.just(response)
                    : Mono.error(new MemberRemovedException(MemberId.of(response.getBarredAs()))))
        .flatMap(
            response ->
                response.getUseId() == 0
                    ? joined(members.get(0), response)
                    : identity
                        .rename(MemberId.of(response.getUseId()))
                        .then(
                            Mono.defer(
                                () ->
                                    idChanges == 0 ? Mono.empty() : join(members, idChanges - 1))));
  }

  private Mono<ControlResponse> requestJoin(PeerUrls to, ControlRequest request) {
    return OperationCall.send(node.settings(), node.group(), transport, to, request)
        .doOnNext(response -> waiting.note(to, response.getMessage()))
        .doOnError(e -> waiting.note(to, String.valueOf(e.getMessage())))
        .doOnTerminate(() -> waiting.report(awaited));
  }

  private Mono<KnownUrls> joined(HelloCall.Reply contact, ControlResponse response) {
    ClusterId cluster = contact.cluster();
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    NativeMemberFormat.toMembers(response.getMembers())
        .all()
        .forEach((id, member) -> urls.put(id, member.urls()));
    // The cluster would otherwise forget a force once its survivors have been replaced.
    return identity
        .admit(
            cluster,
            StoredGroup.newBuilder()
                .setEnded(contact.hello().getEnded())
                .setSkipsIndexes(contact.hello().getSkipsIndexes()))
        .doOnSuccess(
            done -> log.atLevel(node.routine()).log("{}: joined cluster {}", node, cluster))
        .thenReturn(new KnownUrls(urls, response.getTicket().getConfigIndex()));
  }
}
