// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.RaftwireException;
import io.raftwire.raft.admin.internal.AdminCalls;
import io.raftwire.raft.host.internal.Survey.Replica;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.EndedClusters;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.HostConfig;
import io.raftwire.raft.node.internal.runtime.HostMonitor;
import io.raftwire.raft.node.internal.startup.Fence;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;
import reactor.util.retry.RetryBackoffSpec;

/**
 * Decides whether a group or the catalog has lost its majority, and has its most advanced replica
 * forced. For a group, a host counts as lost only if it is down in the hosts' reports. Every other
 * host must state what it has, so one whose state is not known yet prevents a force. For the
 * catalog, the operator names the survivors, since no host need know all of them. From any thread.
 *
 * @param localCalls reaches this host, which may be unable to dial its own URL
 * @param dialledUrls returns the URLs at which this host has found another one
 */
public record Forcing(
    HostConfig config,
    HostMonitor monitor,
    Catalog catalog,
    AdminCalls localCalls,
    AdminCalls remoteCalls,
    Function<MemberId, List<PeerUrl>> dialledUrls) {

  private static final int MAX_CONCURRENT_GROUPS = 16;
  // One per election timeout. The reports show a lost host as down after about one.
  private static final int MAX_RETRIES = 4;

  /** Fails while a majority of a group is running. */
  public Mono<Void> refuseBesideMajority(GroupRecord group) {
    return survey(group)
        .doOnNext(all -> refuse("group " + group.getGroup(), all.in(group.getClusterId())))
        .then();
  }

  private void refuse(String name, Survey found) {
    if (found.isMajority(found.running().members())) {
      config.environment().probe("FORCE_REFUSED", true);
      throw new RaftwireException(
          "a majority of %s is running, on the hosts %s (expected: that it is lost for good; to give up a minority, use \"group remove-replica\" or \"host remove\")"
              .formatted(
                  name, found.running().replicas().stream().map(Replica::host).sorted().toList()));
    }
  }

  /** Forces all groups that have lost their majority, with an event for each. */
  public Flux<AdminEvent> forceGroups(long hostsCluster) {
    return Flux.fromIterable(catalog.groups())
        .filter(group -> group.getClusterId() != 0)
        .flatMapSequential(
            group ->
                survey(group)
                    .flatMap(all -> force(group, all, hostsCluster))
                    .onErrorResume(
                        e ->
                            Mono.just(
                                Objects.requireNonNullElse(e.getMessage(), "unexpected " + e)))
                    .map(
                        problem ->
                            AdminEvent.newBuilder()
                                .setGroup(group.getGroup())
                                .setForced(problem)
                                .build()),
            MAX_CONCURRENT_GROUPS);
  }

  private Mono<String> force(GroupRecord group, Survey all, long hostsCluster) {
    Survey found = all.in(group.getClusterId());
    // A replica that is only stopped can be started, and then nothing is lost.
    if (found.isMajority(found.members())) {
      return Mono.empty();
    }
    config.environment().probe("NO_REPLICA_SURVIVED", found.best().isEmpty());
    config.environment().probe("LOST_GROUP_FORCED", found.best().isPresent());
    AdminRequest.Builder task =
        AdminRequest.newBuilder()
            .setKind(AdminRequest.Kind.FORCE_GROUP)
            .setClusterId(hostsCluster)
            .setSubject(group.getGroup())
            .setEnded(group.getClusterId());
    return Mono.justOrEmpty(found.best())
        .flatMap(best -> run(best, task).thenReturn(""))
        .switchIfEmpty(
            hostsWithData(group.getGroup()).collectList().map(hosts -> remedy(group, hosts)));
  }

  // Also those that have no place in the group: a replaced replica may not be set aside yet.
  private Flux<MemberId> hostsWithData(long group) {
    return Flux.defer(() -> Flux.fromIterable(catalog.hosts().keySet()))
        .flatMapSequential(host -> ask(group, host))
        .filter(one -> one.report().getLastIndex() > 0)
        .map(Replica::host);
  }

  // A replica that cannot be forced may still be the only copy, which "group delete" would destroy.
  // A partition also makes hosts look lost, so the operator needs to know which ones to check.
  private static String remedy(GroupRecord group, List<MemberId> hosts) {
    List<MemberId> places =
        GroupRecords.members(group).map(GroupRecords::hostOf).distinct().sorted().toList();
    return hosts.isEmpty()
        ? "no replica has survived on a running host, unless an older one is in a host's directory \"ended\"; if \"status\" shows the group as stopped, and the replicas on its hosts %s are lost for good, run \"group delete\", and then \"group restore\" with the same ids if there is a backup"
            .formatted(places)
        : "replicas have survived on the hosts %s, but are being forced, or are no longer members; try again, and copy those directories before you delete the group"
            .formatted(hosts);
  }

  /**
   * Moves the catalog's replicas on the given hosts to a new cluster, from which the most advanced
   * one removes the other hosts.
   */
  public Mono<Void> forceHosts(ClusterId ended, List<PeerUrl> survivors) {
    return Flux.fromIterable(survivors)
        .flatMapSequential(this::askSurvivor)
        .distinct(Replica::host)
        .collectList()
        .map(Survey::new)
        .doOnNext(this::refuseBesideOthers)
        .retryWhen(retries().onRetryExhaustedThrow((spec, last) -> last.failure()))
        .flatMap(found -> forceHosts(ended, found));
  }

  private Mono<Replica> askSurvivor(PeerUrl url) {
    return (config.urls().urls().contains(url) ? localCalls : remoteCalls)
        .ask(url, replicaRequest(Catalog.GROUP).build())
        .map(found -> new Replica(MemberId.of(found.getResponder()), url, found.getGroups(0)))
        .filter(one -> one.report().getClusterId() != 0)
        .switchIfEmpty(Mono.error(() -> new RaftwireException("it has no replica of the catalog")))
        .onErrorMap(
            e ->
                new RaftwireException(
                    "cannot keep the survivor at %s: %s".formatted(url, e.getMessage()), e));
  }

  // The force would end a host that the operator has forgotten, or that only this one cannot reach.
  private void refuseBesideOthers(Survey found) {
    List<MemberId> others = found.otherHosts(config.id());
    if (!others.isEmpty()) {
      throw new RaftwireException(
          "the hosts %s are not known to be down (expected: that they are), so nothing has changed; stop them, or add their URLs to the survivors, which \"status\" shows"
              .formatted(others));
    }
  }

  private Mono<Void> forceHosts(ClusterId ended, Survey found) {
    Replica best =
        found
            .best()
            .orElseThrow(
                () ->
                    new RaftwireException(
                        "no survivor has received the catalog yet (expected: at least one)"));
    Members members = NativeMemberFormat.toMembers(best.report().getLastMembers());
    // A call that repeats an interrupted one arrives at the same id, and so completes it.
    byte[] name = (ended + " " + found.members()).getBytes(StandardCharsets.UTF_8);
    long next = UUID.nameUUIDFromBytes(name).getMostSignificantBits();
    for (Replica replica : found.replicas()) {
      ClusterId cluster = ClusterId.of(replica.report().getClusterId());
      Arguments.check(
          cluster.equals(ended) || cluster.value() == next,
          "cluster id",
          ended,
          "%s, that of host %s; to repeat an interrupted force, name the same survivors"
              .formatted(cluster, replica.host()));
      Arguments.check(
          members.all().containsKey(MemberId.of(replica.report().getMember())),
          "survivor",
          replica.url(),
          "a member according to the most advanced catalog, that of host %s; stop it, and leave it out"
              .formatted(best.host()));
    }
    // Only now, since hosts that an interrupted force has left in two clusters are no majority.
    refuse("the catalog", found);
    // A second force would keep the new id, and split that cluster into two with the same id.
    Arguments.check(
        found.replicas().stream().anyMatch(one -> one.report().getClusterId() == ended.value()),
        "cluster id",
        ended,
        "%s, since a force has already replaced this one".formatted(ClusterId.of(next)));
    EndedClusters fence = Fence.of(ended, members, found.members());
    // The best one goes last. Until then the others have no majority, so a repeat is not refused.
    return Flux.fromIterable(found.replicas())
        .sort(Comparator.comparing(best::equals))
        .concatMap(
            replica -> {
              AdminRequest.Builder task =
                  AdminRequest.newBuilder()
                      .setKind(AdminRequest.Kind.FORCE_CATALOG)
                      .setClusterId(replica.report().getClusterId())
                      .setNextClusterId(next)
                      .setFence(fence);
              if (replica.equals(best)) {
                found.members().forEach(member -> task.addSurvivors(member.value()));
              }
              return run(replica, task);
            })
        .then();
  }

  private Mono<Survey> survey(GroupRecord group) {
    return Flux.fromIterable(GroupRecords.members(group).toList())
        .flatMapSequential(
            member ->
                ask(group.getGroup(), GroupRecords.hostOf(member))
                    .filter(one -> one.report().getMember() == member))
        .collectList()
        .map(Survey::new);
  }

  /** Emits a host's replica, or nothing if the host is down or has none. */
  private Mono<Replica> ask(long group, MemberId host) {
    Member listed = catalog.host(host);
    // Each of thousands of groups would otherwise wait for the same lost hosts.
    if (listed == null || monitor.isDown(host)) {
      return Mono.empty();
    }
    AdminRequest request = replicaRequest(group).setResponder(host.value()).build();
    String problem =
        "host %s neither responds nor is known to be down (expected: either; try again)";
    // Without a quorum, a host that has moved cannot publish its URLs in the catalog.
    return Mono.fromSupplier(
            () -> Stream.concat(dialledUrls.apply(host).stream(), listed.urls().urls().stream()))
        .flatMap(all -> callsTo(host).askAny(all.distinct().toList(), request))
        .onErrorComplete(e -> monitor.isDown(host))
        .retryWhen(retries())
        .onErrorMap(e -> new RaftwireException(problem.formatted(host), e))
        .map(found -> new Replica(host, found.getKey(), found.getValue().getGroups(0)))
        .filter(one -> one.report().getClusterId() != 0);
  }

  private static AdminRequest.Builder replicaRequest(long group) {
    return AdminRequest.newBuilder()
        .setKind(AdminRequest.Kind.REPLICA)
        .setSubject(group)
        .setLocal(true);
  }

  private RetryBackoffSpec retries() {
    return Retry.fixedDelay(MAX_RETRIES, config.electionTimeout()).scheduler(remoteCalls.timers());
  }

  private AdminCalls callsTo(MemberId host) {
    return host.equals(config.id()) ? localCalls : remoteCalls;
  }

  private Mono<Void> run(Replica at, AdminRequest.Builder task) {
    return callsTo(at.host()).run(at.url(), task.setResponder(at.host().value()).build()).then();
  }
}
