// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.membership.BarredMembers;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.OperationCall;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Asks the peers about a directory that belongs to a cluster, before its member listens. Peers that
 * do not respond cannot prevent the start.
 */
public final class DirectoryCheck {

  private final HostConfig config;
  private final long group;
  private final Identity identity;
  private final HostTransport transport;
  private final LogWriter writer;

  public DirectoryCheck(
      HostConfig config, long group, Identity identity, HostTransport transport, LogWriter writer) {
    this.config = config;
    this.group = group;
    this.identity = identity;
    this.transport = transport;
    this.writer = writer;
  }

  /** Fails if the member has learned at any time that a force has ended its cluster. */
  public Mono<Void> refuseEnded() {
    long successor = LocalIdentity.stored(identity).getSuccessor();
    return successor == 0 ? Mono.empty() : refusal(successor);
  }

  private <T> Mono<T> refusal(long successor) {
    return Mono.error(Fence.refusal(config, identity.cluster(), ClusterId.of(successor)));
  }

  /** Passes a response on, unless it reports a force. That is stored, and fails the start. */
  private Mono<ControlResponse> unlessEnded(ControlResponse reply) {
    if (!Fence.excludes(reply.getHello(), identity.cluster(), identity.member())) {
      return Mono.just(reply);
    }
    StoredGroup stored =
        LocalIdentity.stored(identity).toBuilder().setSuccessor(reply.getClusterId()).build();
    Identity ended =
        new Identity(
            identity.member(), identity.cluster(), identity.directoryId(), stored.toByteString());
    return writer
        .writeAndSync(() -> writer.directory().log().group(group).writeIdentity(ended))
        .publishOn(config.scheduler(Environment.Pool.RAFT, group))
        .then(refusal(reply.getClusterId()));
  }

  /**
   * Fails if the directory has a pending force, and the cluster that it would end has a leader or a
   * running majority. The force would stop that cluster for good, and lose its later commands.
   */
  public Mono<Void> refuseForceBesideMajority() {
    StoredGroup stored = LocalIdentity.stored(identity);
    // A copy ends no cluster. The survivors of "host force" have been checked, and may be running.
    if (!stored.getForcing() || stored.getCopy() || stored.getEnded().getSurvivorsCount() > 0) {
      return Mono.empty();
    }
    ClusterId former = ClusterId.of(stored.getReplaces());
    String problem =
        "%s was forced, but a majority of its former cluster %s is running (expected: that it is lost for good); to return to that cluster, start this %s with an empty directory; to run this directory beside it, run \"raftwire-admin force-new-cluster --copy --cluster %s\", and start it at a spare URL"
            .formatted(config.directory(), former, config.noun(), identity.cluster());
    return writer
        .call(
            () ->
                Recovery.lastMembers(
                    writer.directory().log().group(group), NativeMemberFormat.INSTANCE))
        .publishOn(config.scheduler(Environment.Pool.RAFT, group))
        .flatMap(members -> hasMajority(former, members))
        .flatMap(runs -> runs ? Mono.error(new RaftwireException(problem)) : Mono.empty());
  }

  private Mono<Boolean> hasMajority(ClusterId cluster, Members members) {
    Set<MemberId> missing = new HashSet<>(members.voters());
    List<PeerUrls> urls =
        members.all().values().stream()
            .flatMap(member -> member.urls().urls().stream().map(PeerUrls::of))
            .toList();
    // The first requests of a JVM are slow, and one that times out makes its member seem lost.
    return hello(cluster, urls)
        .repeat(2)
        .map(ControlResponse::getHello)
        .doOnNext(hello -> missing.remove(MemberId.of(hello.getMember().getId())))
        .any(hello -> hello.getHasLeader() || 2 * missing.size() < members.voters().size());
  }

  /** Fails if the member has other URLs than at its last start, and still runs at those. */
  public Mono<Void> refuseCopy() {
    String former = LocalIdentity.stored(identity).getUrls();
    return hello(identity.cluster(), former.isEmpty() ? List.of() : List.of(PeerUrls.parse(former)))
        .filter(reply -> reply.getHello().getMember().getId() == identity.member().value())
        .next()
        .flatMap(
            running ->
                Mono.error(
                    new RaftwireException(
                        "%s is a copy of the directory of %s %s, which is running at %s (expected: an empty directory, or force-new-cluster --copy for a separate cluster)"
                            .formatted(
                                config.directory(), config.noun(), identity.member(), former))));
  }

  /**
   * Returns whether a member of the directory's cluster reports that this one was removed, and may
   * join again. Fails if it must stay out.
   */
  public Mono<Boolean> mayJoinAgain(List<PeerUrls> peers) {
    return hello(identity.cluster(), peers)
        // A member that still bars this one may not have applied the admission yet.
        .takeUntil(reply -> reply.getHello().getHasLeader() && barredAs(reply).isEmpty())
        .filter(reply -> reply.getMembers().getRemovedList().contains(identity.member().value()))
        .map(this::barredAs)
        .reduce((one, other) -> one.isEmpty() ? one : other)
        .flatMap(
            barred ->
                barred.isEmpty()
                    ? Mono.just(true)
                    : Mono.error(BarredMembers.refusal(config, barred.get(), config.urls())))
        .defaultIfEmpty(false);
  }

  private Optional<MemberId> barredAs(ControlResponse reply) {
    Members members = NativeMemberFormat.toMembers(reply.getMembers());
    return BarredMembers.barredAs(members, config.addressing(), identity.member(), config.urls());
  }

  private Flux<ControlResponse> hello(ClusterId cluster, List<PeerUrls> peers) {
    ControlRequest request =
        ControlRequest.newBuilder()
            .setClusterId(cluster.value())
            .setHello(MemberRecord.newBuilder().setId(identity.member().value()))
            .build();
    return Flux.fromIterable(peers)
        .filter(to -> Collections.disjoint(to.urls(), config.urls().urls()))
        .flatMap(to -> OperationCall.send(config, group, transport, to, request).onErrorComplete())
        .concatMap(this::unlessEnded)
        .filter(response -> response.getClusterId() == cluster.value());
  }
}
