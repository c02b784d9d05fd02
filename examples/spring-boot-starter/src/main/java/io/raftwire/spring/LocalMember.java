// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * What the starter needs of a node or a host. The publishers are deferred, because each start has
 * its own node or host; see {@link MemberProxy}.
 *
 * @param report returns the actuator's status, and may block. It has only strings, numbers and
 *     collections, so that its JSON does not depend on the application's mapper.
 */
record LocalMember(
    Mono<Void> start,
    Mono<Void> stop,
    Mono<Void> termination,
    BooleanSupplier ready,
    Supplier<Map<String, Object>> report) {

  private static final Logger log = LoggerFactory.getLogger(LocalMember.class);

  /** Returns a node's member. Only a temporary one founds its cluster. */
  static LocalMember of(
      RaftNode<?, ?, ?> node, MemberProxy proxy, Settings settings, boolean temporary) {
    return new LocalMember(
        Mono.fromRunnable(proxy::prepareStart)
            .then(Mono.defer(node::start))
            .onErrorMap(settings::explain)
            .then(temporary ? Mono.defer(node::found) : Mono.empty()),
        Mono.defer(node::stop),
        Mono.defer(node::onTermination),
        () -> node.status().ready(),
        () -> report(node));
  }

  /** Returns a host's member, whose start waits for its groups only if it is temporary. */
  static LocalMember of(
      RaftHost<?, ?, ?> host, MemberProxy proxy, Settings settings, int groups, boolean temporary) {
    AtomicBoolean tried = new AtomicBoolean();
    Mono<Void> creation =
        createGroups(host, groups, tried)
            .doOnSubscribe(start -> tried.set(false))
            .doOnSuccess(done -> tried.set(true));
    return new LocalMember(
        Mono.fromRunnable(proxy::prepareStart)
            .then(Mono.defer(host::start))
            .onErrorMap(settings::explain)
            .then(
                temporary
                    ? Mono.defer(host::found).then(creation)
                    : Mono.fromRunnable(creation::subscribe)),
        Mono.defer(host::stop),
        Mono.defer(host::onTermination),
        () -> tried.get() && host.isReady(),
        () -> report(host));
  }

  /**
   * Creates the groups that the catalog lacks. Waits for a cluster, and for enough live hosts,
   * until the host terminates.
   */
  private static Mono<Void> createGroups(RaftHost<?, ?, ?> host, int count, AtomicBoolean tried) {
    Retry untilPossible =
        Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(100))
            .filter(RequestException.class::isInstance)
            .doBeforeRetry(
                retry -> {
                  // A host that is down would otherwise take the others out of service.
                  if (retry.failure() instanceof RequestException e
                      && e.reason() == RequestException.Reason.REJECTED
                      && !tried.getAndSet(true)) {
                    log.warn("raftwire.groups: {}; this host keeps trying", e.getMessage());
                  }
                });
    return Flux.defer(
            () -> {
              Set<Long> existing = host.catalog().placements().keySet();
              return Flux.range(0, count).filter(id -> !existing.contains((long) id));
            })
        .flatMap(
            id ->
                host.createGroup(id)
                    .retryWhen(untilPossible)
                    .doOnError(e -> log.warn("raftwire.groups: group {}: {}", id, e.getMessage()))
                    .onErrorComplete())
        .takeUntilOther(Mono.defer(host::onTermination).onErrorComplete())
        .then();
  }

  private static Map<String, Object> report(RaftNode<?, ?, ?> node) {
    ClusterStatus cluster = Objects.requireNonNull(node.clusterStatus().block());
    NodeStatus own = node.status();
    List<Map<String, Object>> members = new ArrayList<>();
    cluster.members().forEach((id, status) -> members.add(report(id, status, own)));
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("id", node.id().toString());
    report.put("ready", own.ready());
    report.put("condition", own.condition().label());
    cluster.leader().ifPresent(leader -> report.put("leader", leader.toString()));
    report.put("term", cluster.term());
    report.put("commitIndex", cluster.commitIndex());
    report.put("appliedIndex", own.appliedIndex());
    report.put("members", members);
    return report;
  }

  private static Map<String, Object> report(
      MemberId id, ClusterStatus.MemberStatus status, NodeStatus own) {
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("id", id.toString());
    var member = own.members().all().get(id);
    if (member != null) {
      report.put("url", member.urls().toString());
    }
    report.put("role", status.role().name());
    status.lag().ifPresent(lag -> report.put("lag", lag));
    status.lastContact().ifPresent(time -> report.put("lastContactMillis", time.toMillis()));
    return report;
  }

  private static Map<String, Object> report(RaftHost<?, ?, ?> host) {
    List<NodeStatus> groups = host.replicas().values().stream().map(RaftNode::status).toList();
    Map<String, Object> report = new LinkedHashMap<>();
    report.put("id", host.id().toString());
    report.put("ready", host.isReady());
    report.put("storedGroups", host.catalog().storedGroups().size());
    report.put("runningGroups", groups.size());
    report.put("readyGroups", groups.stream().filter(NodeStatus::ready).count());
    report.put("ledGroups", groups.stream().filter(NodeStatus::isLeader).count());
    return report;
  }
}
