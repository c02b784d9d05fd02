// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.control;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.loop.Mailbox;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.OperationCall;
import io.raftwire.raft.node.internal.membership.Origin;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.peers.Peers;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.EndedClusters;
import io.raftwire.raft.node.internal.proto.HelloResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.startup.Bootstrap;
import io.raftwire.raft.node.internal.startup.Fence;
import io.raftwire.raft.node.internal.startup.HelloCall;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.node.internal.startup.WaitLog;
import io.raftwire.raft.node.spi.Environment;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * Keeps a running member and its peers able to dial each other, although addresses change. While
 * the member is not ready, or the log has other URLs for it, it sends a hello to the configured and
 * the stored URLs. A hello and its response name their senders' URLs, and count only within one
 * cluster. Once there is a leader, the member has its URLs, priority and application version
 * written to the log.
 *
 * <p>A ready member sends hellos only to silent peers. They may lack its new URLs, or have lost
 * their directories and must not found another cluster. The hellos also carry the news of a force;
 * see {@link Fence}. Accessed on the Raft thread, unless noted.
 */
public final class Discovery {

  // Bounds the URLs that other members' responses add to a round.
  private static final int MAX_HINTS = 32;

  private enum Need {
    NOTHING,
    LEADER,
    NEW_URLS
  }

  private final NodeContext node;
  private final Origin origin;
  private final Mailbox raft;
  private final HostTransport transport;
  private final LocalIdentity identity;
  private final Bootstrap bootstrap;

  private final Scheduler worker;
  private final Set<PeerUrls> hints = new LinkedHashSet<>();
  // Set when the cluster has had this member's URLs. A later change is an operator's, and stays.
  private boolean published;
  private boolean verifying;
  private boolean greetAtOnce = true;
  // Receives the cluster that has ended this member's.
  private final Sinks.One<ClusterId> successor = Sinks.one();
  private volatile List<String> endedPeers = List.of();

  public Discovery(
      NodeContext node,
      Origin origin,
      HostTransport transport,
      Mailbox raft,
      LocalIdentity identity,
      Bootstrap bootstrap) {
    this.node = node;
    this.origin = origin;
    this.transport = transport;
    this.raft = raft;
    this.identity = identity;
    this.bootstrap = bootstrap;

    this.worker = node.scheduler(Environment.Pool.RAFT);
  }

  // ---- responding

  /** Responds to a hello from any client. From any thread. */
  Mono<ControlResponse> hello(ClusterId caller, MemberRecord sender) {
    ControlResponse.Builder response = identity.describe();
    HelloResponse.Builder hello = response.getHelloBuilder();
    if (response.getClusterId() == 0 || identity.stored().getCopy()) {
      bootstrap.greet(caller, sender, hello);
    }
    if (caller.equals(LocalIdentity.NO_CLUSTER) || !raft.isRunning()) {
      return Mono.just(response.build());
    }
    MemberId id = MemberId.of(sender.getId());
    PeerUrls claimed = sender.getUrls().isEmpty() ? null : PeerUrls.parse(sender.getUrls());
    if (response.getClusterId() != caller.value()) {
      Member former = raft.status().members().all().get(id);
      if (former != null && claimed != null) {
        worker.schedule(() -> verifyForce(former, claimed));
      }
      return Mono.just(response.build());
    }
    return raft.view()
        .map(
            onRaftThread -> {
              if (claimed != null) {
                verify(id, claimed);
              }
              hello.setRemoved(raft.isIdRemoved(id)).setHasLeader(raft.status().ready());
              if (hello.getRemoved()) {
                response.setMembers(NativeMemberFormat.toRecord(raft.status().members()));
              }
              peerUrls().forEach(urls -> hello.addPeerUrls(urls.toString()));
              return response.build();
            });
  }

  private List<PeerUrls> peerUrls() {
    return raft.peers().map(peers -> peers.urls()).orElse(List.of());
  }

  // Any client can send a hello in a member's name, so its URLs count only once the member has
  // responded there. The sender repeats a hello that arrives meanwhile.
  private void verify(MemberId id, PeerUrls claimed) {
    Predicate<Peers> knows =
        peers ->
            Objects.equals(claimed, peers.urls(id))
                || (peers.isActive(id) && peers.isConnected(id));
    if (raft.peers().filter(knows).isEmpty()) {
      callBack(
          id,
          claimed,
          reply -> {
            if (reply.cluster().equals(identity.cluster())) {
              raft.peerFound(id, claimed, false);
            }
          });
    }
  }

  // A member that calls from another cluster may have been forced, and may have moved since. The
  // directory id rules out a namesake in another cluster. Only mutual TLS rules out an impostor.
  private void verifyForce(Member former, PeerUrls claimed) {
    callBack(
        former.id(),
        claimed,
        reply -> {
          if (reply.member().directoryId() == former.directoryId()) {
            checkEnded(reply);
          }
        });
  }

  private void callBack(MemberId id, PeerUrls claimed, Consumer<HelloCall.Reply> onReply) {
    if (!verifying) {
      verifying = true;
      hellos()
          .send(claimed, false)
          .filter(reply -> reply.member().id().equals(id))
          .onErrorComplete()
          .publishOn(worker)
          .doOnTerminate(() -> verifying = false)
          .subscribe(onReply);
    }
  }

  private void checkEnded(HelloCall.Reply reply) {
    if (Fence.excludes(reply.hello(), identity.cluster(), node.id())) {
      successor.tryEmitValue(reply.cluster());
    }
  }

  private HelloCall hellos() {
    return new HelloCall(node, transport, identity, new WaitLog(node));
  }

  // ---- requesting

  /** Completes if a member or joiner responds at its URLs, with its directory if that is known. */
  public Mono<Void> dial(Member member) {
    return hellos()
        .send(member.urls(), false)
        .filter(
            reply ->
                !reply.member().id().equals(member.id())
                    || (member.directoryId() != 0
                        ? reply.member().directoryId() != member.directoryId()
                        : !reply.cluster().equals(identity.cluster())))
        .flatMap(
            other ->
                Mono.error(
                    new RaftwireException(
                        "%s is member %s of cluster %s"
                            .formatted(member.urls(), other.member().id(), other.cluster()))));
  }

  /**
   * Returns the work for as long as the member runs. It fails once a force has ended the cluster.
   *
   * @param operate runs a membership operation
   */
  public Mono<Void> run(Function<Operation, Mono<Void>> operate) {
    Flux<NodeStatus> statuses = raft.statuses().publishOn(worker, 1);
    return Mono.when(
        successor.asMono().flatMap(this::end),
        identity.stored().getEnded().getClustersCount() == 0 ? Mono.empty() : greetEndedClusters(),
        statuses.map(this::need).distinctUntilChanged().switchMap(this::search),
        statuses.concatMap(
            changed ->
                Mono.defer(() -> publish(operate))
                    .retryWhen(
                        Retry.fixedDelay(Long.MAX_VALUE, node.settings().electionTimeout())
                            .scheduler(worker)),
            0));
  }

  // The fact is stored first, or the member could serve again after a restart behind a partition.
  private Mono<Void> end(ClusterId next) {
    return identity
        .admit(identity.cluster(), identity.stored().toBuilder().setSuccessor(next.value()))
        .then(Mono.error(Fence.refusal(node.settings(), identity.cluster(), next)));
  }

  /**
   * Returns where members of an ended cluster have responded in the last round. From any thread.
   */
  List<String> endedPeers() {
    return endedPeers;
  }

  // Only a member of an ended cluster gets this one's URLs. An empty member at a reused address
  // would take them for a living cluster that misses it, and refuse to found its own.
  private Mono<Void> greetEndedClusters() {
    EndedClusters ended = identity.stored().getEnded();
    HelloCall hellos = hellos();
    return Flux.fromIterable(ended.getUrlsList())
        .map(PeerUrls::parse)
        .filter(
            urls ->
                raft.status().members().all().values().stream()
                    .noneMatch(one -> one.urls().equals(urls)))
        .collectList()
        .flatMapMany(former -> hellos.sendAll(former, false))
        // A further force may have ended this cluster, too.
        .doOnNext(this::checkEnded)
        .filter(reply -> hasEndedOrSucceeds(reply, ended.getClustersList()))
        .flatMap(
            reply ->
                hellos
                    .send(reply.from(), true)
                    .onErrorComplete()
                    .thenReturn(reply.from().toString()))
        .collectSortedList()
        .doOnNext(responding -> endedPeers = responding)
        .then(Mono.delay(node.settings().electionTimeout(), worker))
        .repeat()
        .subscribeOn(worker)
        .then();
  }

  // A second force of other survivors cannot be prevented, and only an operator can stop one side.
  private boolean hasEndedOrSucceeds(HelloCall.Reply reply, List<Long> ended) {
    return ended.contains(reply.cluster().value())
        || (!reply.cluster().equals(identity.cluster())
            && !Collections.disjoint(ended, reply.hello().getEnded().getClustersList()));
  }

  private Need need(NodeStatus status) {
    Member self = status.members().all().get(node.id());
    boolean same = self != null && self.urls().equals(node.urls());
    // A member that is leaving is never ready, and would undo an operator's change again and again.
    published |= same && (status.ready() || status.condition() == NodeStatus.Condition.LEAVING);
    if (self != null && !same && !published) {
      return Need.NEW_URLS;
    }
    // A member may receive from a leader that it cannot dial, so a known leader is not enough.
    return status.ready() ? Need.NOTHING : Need.LEADER;
  }

  private Mono<Void> publish(Function<Operation, Mono<Void>> operate) {
    NodeStatus status = raft.status();
    Member self = status.members().all().get(node.id());
    boolean moved = need(status) == Need.NEW_URLS;
    if (self == null
        || (!moved
            && self.priority() == node.priority()
            && self.applicationVersion() == node.settings().applicationVersion())) {
      return Mono.empty();
    }
    MemberRecord.Builder own = identity.published();
    return operate.apply(
        Operation.newBuilder()
            .setKind(Operation.Kind.PUBLISH)
            .addMembers(moved ? own : own.clearUrls())
            .build());
  }

  private Mono<Void> search(Need need) {
    // The others may wait for the news of a founding, or have the news of a force.
    boolean greet = greetAtOnce;
    greetAtOnce = false;

    if (need == Need.NOTHING) {
      return greetSilentMembers();
    }
    WaitLog waiting = new WaitLog(node);
    HelloCall hellos = new HelloCall(node, transport, identity, waiting);
    AtomicInteger rounds = new AtomicInteger();
    long patience = node.now() + node.settings().patienceNanos();
    Mono<Void> round =
        Flux.defer(() -> hellos.sendAll(candidates(), true))
            .doOnNext(reply -> received(reply, waiting))
            .then(
                Mono.defer(
                    () -> {
                      boolean onlyLags = need == Need.LEADER && raft.status().leader().isPresent();
                      if (node.now() - patience >= 0 && !onlyLags) {
                        waiting.report(
                            need == Need.LEADER
                                ? "for a leader"
                                : "for the cluster to store the URLs " + node.urls());
                      }
                      long pause = node.settings().backOffNanos(rounds.incrementAndGet());
                      return Mono.delay(Duration.ofNanos(pause), worker).then();
                    }));
    // An ordinary election is over before the first round.
    Duration first = Duration.ofNanos(need == Need.NEW_URLS ? 0 : node.settings().patienceNanos());
    return Mono.when(
        greet ? hellos.sendAll(origin.urls(), false).doOnNext(this::checkEnded) : Mono.empty(),
        Mono.delay(first, worker).thenMany(round.repeat()));
  }

  private Set<PeerUrls> candidates() {
    Set<PeerUrls> all = new LinkedHashSet<>(origin.urls());
    all.addAll(peerUrls());
    all.addAll(hints);
    hints.clear();
    return all;
  }

  private void received(HelloCall.Reply reply, WaitLog waiting) {
    checkEnded(reply);
    if (!reply.cluster().equals(identity.cluster())) {
      waiting.note(
          reply.from(),
          reply.cluster().equals(LocalIdentity.NO_CLUSTER)
              ? "its directory is empty"
              : "it belongs to cluster %s (expected: %s)"
                  .formatted(reply.cluster(), identity.cluster()));
    } else if (reply.hello().getRemoved()) {
      raft.reportError(new MemberRemovedException(node.id()));
    } else {
      raft.peerFound(reply.member().id(), reply.member().urls(), true);
      // What a member says about others may be outdated, so they are asked themselves.
      for (String urls : reply.hello().getPeerUrlsList()) {
        PeerUrls hint = OperationCall.redirect(node.urls(), reply.from(), urls);
        if (hint != null && hints.size() < MAX_HINTS) {
          hints.add(hint);
        }
      }
    }
  }

  private Mono<Void> greetSilentMembers() {
    HelloCall hellos = hellos();
    return Mono.delay(node.settings().electionTimeout(), worker)
        .thenMany(Flux.defer(() -> hellos.sendAll(missingMembers(), true)))
        .doOnNext(this::checkEnded)
        .repeat()
        .then();
  }

  // The emptied initial members do not know a forced member that joined later. Without its hello,
  // they would let an operator found an empty cluster beside it.
  private List<PeerUrls> missingMembers() {
    return identity.stored().getForced() && raft.status().members().all().size() == 1
        ? origin.urls()
        : raft.silentMembers().stream().map(Member::urls).toList();
  }
}
