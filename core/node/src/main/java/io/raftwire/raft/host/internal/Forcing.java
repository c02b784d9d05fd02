// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.raft.admin.internal.AdminCalls;
import io.raftwire.raft.host.internal.Survey.Replica;
import io.raftwire.raft.host.internal.placement.Catalog;
import io.raftwire.raft.host.internal.placement.GroupRecords;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.config.Arguments;
import io.raftwire.raft.node.internal.config.HostConfig;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.EndedClusters;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.MemberRecord;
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

/**
 * Decides whether a group or the catalog has lost its majority, and has its most advanced replica
 * forced. A host counts as lost only if it is down in the hosts' reports. Every other host must
 * state what it has, so one whose state is not known yet prevents a force. From any thread.
 *
 * @param calls returns the client for a host, which may be this one
 * @param dialledUrls returns the URLs at which this host has found another one
 */
public record Forcing(
    HostConfig config,
    HostMonitor monitor,
    Catalog catalog,
    Function<MemberId, AdminCalls> calls,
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
        .defaultIfEmpty(remedy(all));
  }

  // A replica that cannot be forced may still be the only copy, which "group delete" would destroy.
  private static String remedy(Survey all) {
    List<MemberId> hosts =
        all.replicas().stream()
            .filter(one -> one.report().getLastIndex() > 0)
            .map(Replica::host)
            .sorted()
            .toList();
    return hosts.isEmpty()
        ? "no replica has survived on a running host; if the others are lost for good, run \"group delete\", and then \"group restore\" with the same ids if there is a backup"
        : "replicas have survived on the hosts %s, but are being forced, or are no members according to their logs; try again, and copy those directories before you delete the group"
            .formatted(hosts);
  }

  /**
   * Moves the catalog's replicas on all running hosts to a new cluster, from which the most
   * advanced one removes the other hosts.
   *
   * @param self this host's member of the catalog
   * @param unknown the members that have joined while this host was down, and have called it since.
   *     Without them, a stale host would end a more advanced survivor.
   */
  public Mono<Void> forceHosts(ClusterId ended, MemberId self, List<Member> unknown) {
    Stream<Member> first =
        Stream.concat(Stream.of(Member.of(self, config.urls(), true)), unknown.stream());
    return survey(first.map(NativeMemberFormat::toRecord).toList())
        .flatMap(found -> forceHosts(ended, found));
  }

  private Mono<Void> forceHosts(ClusterId ended, Survey found) {
    Replica best =
        found
            .best()
            .orElseThrow(
                () ->
                    new RaftwireException(
                        config + " has yet to receive the catalog (expected: another host)"));
    // A call that repeats an interrupted one arrives at the same id, and so completes it.
    byte[] name = (ended + " " + found.members()).getBytes(StandardCharsets.UTF_8);
    long next = UUID.nameUUIDFromBytes(name).getMostSignificantBits();
    for (Replica replica : found.replicas()) {
      ClusterId cluster = ClusterId.of(replica.report().getClusterId());
      Arguments.check(
          cluster.equals(ended) || cluster.value() == next,
          "cluster id",
          ended,
          "%s, that of host %s; to repeat an interrupted force, run exactly the hosts that ran then"
              .formatted(cluster, replica.host()));
    }
    // Only now, since hosts that an interrupted force has left in two clusters are no majority.
    refuse("the catalog", found);
    Members members = NativeMemberFormat.toMembers(best.report().getLastMembers());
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

  /** Asks the catalog's members, and then those that the most advanced of them knows. */
  private Mono<Survey> survey(List<MemberRecord> members) {
    return Flux.fromIterable(members)
        .flatMapSequential(one -> ask(Catalog.GROUP, one.getId(), PeerUrls.parse(one.getUrls())))
        .collectList()
        .map(Survey::new)
        .flatMap(
            found ->
                found
                    .best()
                    .map(best -> best.report().getLastMembers().getMembersList())
                    .filter(latest -> !latest.equals(members))
                    .map(this::survey)
                    .orElse(Mono.just(found)));
  }

  private Mono<Survey> survey(GroupRecord group) {
    return Flux.fromIterable(GroupRecords.members(group).toList())
        // Each of thousands of groups would otherwise wait for the same lost hosts.
        .filter(member -> !monitor.isDown(MemberId.of(member)))
        .flatMapSequential(
            member ->
                Mono.justOrEmpty(catalog.host(GroupRecords.hostOf(member)))
                    .flatMap(host -> ask(group.getGroup(), member, host.urls())))
        .collectList()
        .map(Survey::new);
  }

  /** Emits a member's replica, or nothing if its host is down or does not have it. */
  private Mono<Replica> ask(long group, long member, PeerUrls urls) {
    MemberId host = GroupRecords.hostOf(member);
    AdminRequest request =
        AdminRequest.newBuilder()
            .setKind(AdminRequest.Kind.REPLICA)
            .setResponder(host.value())
            .setSubject(group)
            .setLocal(true)
            .build();
    String problem =
        "host %s neither responds nor is known to be down (expected: either; try again)";
    // Without a quorum, a host that has moved cannot publish its URLs in the catalog.
    return Mono.fromSupplier(
            () -> Stream.concat(dialledUrls.apply(host).stream(), urls.urls().stream()))
        .flatMap(all -> calls.apply(host).askAny(all.distinct().toList(), request))
        .onErrorComplete(e -> monitor.isDown(host))
        .retryWhen(
            Retry.fixedDelay(MAX_RETRIES, config.electionTimeout())
                .scheduler(calls.apply(host).timers()))
        .onErrorMap(e -> new RaftwireException(problem.formatted(host), e))
        .map(found -> new Replica(host, found.getKey(), found.getValue().getGroups(0)))
        .filter(one -> one.report().getMember() == member && one.report().getClusterId() != 0);
  }

  private Mono<Void> run(Replica at, AdminRequest.Builder task) {
    return calls
        .apply(at.host())
        .run(at.url(), task.setResponder(at.host().value()).build())
        .then();
  }
}
