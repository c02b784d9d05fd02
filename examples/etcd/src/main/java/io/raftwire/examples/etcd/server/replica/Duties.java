// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.replica;

import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.examples.etcd.api.routes.PeerRoute;
import io.raftwire.examples.etcd.replication.EtcdMemberFormat;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerResponse;

/**
 * What a cluster expects of any member besides replication: a replica serves the peer endpoints,
 * reports a version and publishes its name. Also logs changes of leader and membership.
 */
public final class Duties {

  private static final Logger log = LoggerFactory.getLogger(Duties.class);
  private static final Duration VERSION_INTERVAL = Duration.ofSeconds(10);
  private static final String DOWNGRADE = "/downgrade/enabled";

  private final Replica replica;
  private final MemberId self;
  private final Versions versions;
  private final Map<MemberId, PeerUrls> known;
  private final @Nullable String name;
  private volatile @Nullable RaftTransport transport;
  private NodeStatus seen;

  /**
   * Creates an instance.
   *
   * @param known the members' peer URLs when the replica joined
   * @param name the name to publish; null for none
   */
  public Duties(
      Replica replica, Versions versions, Map<MemberId, PeerUrls> known, @Nullable String name) {
    this.replica = replica;
    this.self = MemberId.of(replica.memberId());
    this.versions = versions;
    this.known = known;
    this.name = name;
    this.seen = replica.status();
  }

  /**
   * Adds the peer endpoints to the transport that the starting node has created, and returns it.
   */
  public RaftTransport serve(RaftHttpTransport http) {
    List<PeerRoute> handlers =
        List.of(
            PeerRoute.json("/version", () -> versions.lowest().json()),
            PeerRoute.json("/members", () -> Member.text(replica.store().members().all())),
            PeerRoute.get(DOWNGRADE, (request, response) -> downgradeEnabled(response)));
    http.addRoutes(routes -> handlers.forEach(route -> route.installPublic(routes)));
    transport = http;
    return http;
  }

  /**
   * Relays the request to a voter, which has the authoritative value. A starting member may send it
   * to any peer.
   */
  private Mono<Void> downgradeEnabled(HttpServerResponse response) {
    return versions
        .relay(peerUrls(), DOWNGRADE)
        .singleOptional()
        .flatMap(
            body ->
                body.isPresent()
                    ? PeerRoute.sendText(response, body.get())
                    : response.status(503).send());
  }

  /** Fetches the members' versions, which determine how entries are applied. */
  public Mono<Void> fetchVersions() {
    return versions.fetch(peerUrls());
  }

  /** Runs until cancelled. */
  public Mono<Void> run(Flux<NodeStatus> statuses) {
    return Mono.when(
        statuses.doOnNext(this::changed),
        Flux.interval(VERSION_INTERVAL)
            .onBackpressureDrop()
            .concatMap(tick -> fetchVersions().then(Mono.fromRunnable(this::publish))));
  }

  private void changed(NodeStatus now) {
    NodeStatus before = seen;
    seen = now;
    if (now.leader().isPresent()
        && (now.term() != before.term() || !now.leader().equals(before.leader()))) {
      log.info("following {} in term {}", now.leader().get(), Long.toUnsignedString(now.term()));
    }
    Map<MemberId, PeerUrls> earlier = urls(before.members());
    urls(now.members())
        .forEach(
            (id, urls) -> {
              PeerUrls known = earlier.remove(id);
              if (known == null || !urls.equals(known)) {
                log.info("member {} {} [{}]", id, known == null ? "added" : "moved", urls);
              }
            });
    earlier.keySet().forEach(id -> log.info("member {} removed", id));
    if (isVoter(now) && !isVoter(before)) {
      log.warn(
          "this learner was promoted to a voter: it counts in the quorum now, but never leads"
              + " (expected: a learner; run it with --leave, then join again)");
    }
  }

  private boolean isVoter(NodeStatus status) {
    return status.members().voters().contains(self);
  }

  private static Map<MemberId, PeerUrls> urls(Members members) {
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    members.all().forEach((id, member) -> urls.put(id, member.urls()));
    return urls;
  }

  /** Returns the voters' peer URLs; initially those known when this learner joined. */
  private List<PeerUrl> peerUrls() {
    Members now = replica.status().members();
    Map<MemberId, PeerUrls> members = urls(now);
    if (!members.containsKey(self)) {
      members.putAll(known); // The log has not reached this learner's addition yet.
      members.keySet().removeAll(now.removed());
    }
    return members.entrySet().stream()
        .filter(member -> !member.getKey().equals(self))
        .filter(member -> !now.learners().contains(member.getKey()))
        .filter(member -> !member.getValue().equals(EtcdMemberFormat.UNDIALABLE))
        .map(member -> member.getValue().urls().get(0))
        .toList();
  }

  /** Proposes the name unless it is already applied. Called periodically. */
  private void publish() {
    RaftTransport started = transport;
    if (started != null && name != null && !name.equals(publishedName())) {
      replica
          .status()
          .leader()
          .flatMap(leader -> Publication.proposal(self, leader, name, versions.lowest().cluster()))
          .ifPresent(started::offer);
    }
  }

  private @Nullable String publishedName() {
    Member member = replica.store().members().get(self.value());
    return member == null ? null : member.name();
  }
}
