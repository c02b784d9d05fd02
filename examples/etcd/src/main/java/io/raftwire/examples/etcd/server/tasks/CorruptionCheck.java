// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.tasks;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import io.raftwire.examples.etcd.server.peer.PeerClient;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Compares the members' key-value hashes (etcd's corrupt.go). A mismatch raises the CORRUPT alarm,
 * which blocks reads and writes until an operator disarms it.
 */
public final class CorruptionCheck {

  private static final Logger log = LoggerFactory.getLogger(CorruptionCheck.class);

  private final Settings settings;
  private final Replica replica;
  private final Requests requests;
  private final PeerClient client;
  private final Duration timeout;

  /** The revision up to which all members are known to agree. */
  private long checked;

  /**
   * The schedule of the checks.
   *
   * @param initially whether a member compares its hash with its peers' before it serves clients
   * @param interval how often the leader compares the hashes of all keys, {@code
   *     --corrupt-check-time}; 0 for never
   * @param compactionInterval how often the leader compares the stored hashes of recent
   *     compactions, which is cheap, {@code --compact-hash-check-time}; 0 for never
   */
  public record Settings(boolean initially, Duration interval, Duration compactionInterval) {

    /** No checks, as with etcd. */
    public static final Settings NONE = new Settings(false, Duration.ZERO, Duration.ZERO);
  }

  /** A member's hash. */
  private record MemberHash(long member, KvHash hash) {}

  /** Creates the check; {@code timeout} limits each request to a member. */
  public CorruptionCheck(
      Settings settings, Replica replica, Requests requests, PeerClient client, Duration timeout) {
    this.settings = settings;
    this.replica = replica;
    this.requests = requests;
    this.client = client;
    this.timeout = timeout;
  }

  /** Fails if a peer has a different hash at this member's revision. */
  public Mono<Void> initial() {
    if (!settings.initially()) {
      return Mono.empty();
    }
    return own()
        .flatMap(own -> others(own.revision()).filter(other -> differs(own, other)).next())
        .flatMap(
            other ->
                Mono.error(
                    new IllegalStateException(
                        "%s found data inconsistency with peers"
                            .formatted(MemberId.of(replica.memberId())))));
  }

  /** Runs the leader's periodic checks until cancelled. */
  public Flux<Void> run() {
    return Flux.merge(
        every(settings.interval(), Mono.defer(this::compareAll)),
        every(settings.compactionInterval(), Mono.defer(this::compareCompactions)));
  }

  private static Flux<Void> every(Duration interval, Mono<Void> check) {
    return interval.isZero()
        ? Flux.empty()
        : Flux.interval(interval)
            .onBackpressureDrop()
            .concatMap(
                tick ->
                    check
                        .doOnError(e -> log.warn("corruption check failed: {}", e.getMessage()))
                        .onErrorComplete(),
                1);
  }

  private Mono<KvHash> own() {
    return Mono.fromCallable(() -> replica.store().hash(0))
        .subscribeOn(Schedulers.boundedElastic());
  }

  /** Emits the hashes of the peers that respond and have the revision. */
  private Flux<MemberHash> others(long revision) {
    List<Member> others = new ArrayList<>(replica.store().members().all());
    others.removeIf(member -> member.id() == replica.memberId());
    return Flux.fromIterable(others)
        .flatMap(
            member ->
                client
                    .hash(PeerUrls.of(member.peerUrls()), replica.cluster(), revision, timeout)
                    .map(hash -> new MemberHash(member.id(), hash))
                    .doOnError(
                        e ->
                            log.warn(
                                "failed to get the hash of {} at {}: {}",
                                Long.toHexString(member.id()),
                                revision,
                                e.getMessage()))
                    .onErrorComplete());
  }

  private static boolean differs(KvHash own, MemberHash other) {
    boolean comparable = own.compactRevision() == other.hash.compactRevision();
    if (comparable && own.value() != other.hash.value()) {
      log.error(
          "hash mismatch with member {}: remote {}, local {}",
          Long.toHexString(other.member),
          other.hash,
          own);
      return true;
    }
    return false;
  }

  private Mono<Void> compareAll() {
    return own()
        .flatMapMany(own -> others(own.revision()).filter(other -> differs(own, other)))
        .next()
        .flatMap(other -> raise(other.member));
  }

  /** Compares the latest compaction hash that all members have, or older ones if a member lags. */
  private Mono<Void> compareCompactions() {
    List<KvHash> known = new ArrayList<>(replica.store().keys().compactionHashes());
    known.removeIf(hash -> hash.revision() <= checked);
    Collections.reverse(known);
    int members = replica.store().members().all().size();
    return Flux.fromIterable(known)
        .concatMap(
            own ->
                others(own.revision())
                    .collectList()
                    .flatMap(peerHashes -> evaluate(own, peerHashes, members)))
        .takeUntil(done -> done)
        .then();
  }

  /** Raises alarms on a mismatch, and emits whether older compactions can be skipped. */
  private Mono<Boolean> evaluate(KvHash own, List<MemberHash> peerHashes, int members) {
    List<MemberHash> comparable = new ArrayList<>(peerHashes);
    comparable.removeIf(other -> other.hash.compactRevision() != own.compactRevision());
    Map<Integer, List<Long>> byHash = new HashMap<>();
    byHash.computeIfAbsent(own.value(), same -> new ArrayList<>()).add(replica.memberId());
    comparable.forEach(
        other ->
            byHash
                .computeIfAbsent(other.hash.value(), same -> new ArrayList<>())
                .add(other.member));
    if (byHash.size() == 1) {
      boolean all = comparable.size() == members - 1;
      checked = all ? own.revision() : checked;
      return Mono.just(all);
    }
    log.error("hash mismatch among members at revision {}: {}", own.revision(), byHash);
    boolean hasMajority = byHash.values().removeIf(same -> same.size() > members / 2);
    // Without a majority the correct hash is unknown, so the alarm is for the whole cluster.
    List<Long> wrong =
        hasMajority ? byHash.values().stream().flatMap(List::stream).toList() : List.of(0L);
    return Flux.fromIterable(wrong).concatMap(this::raise).then(Mono.just(true));
  }

  private Mono<Void> raise(long member) {
    return requests
        .proposeAsRoot(
            InternalRaftRequest.newBuilder()
                .setAlarm(
                    AlarmRequest.newBuilder()
                        .setMemberID(member)
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.CORRUPT)))
        .then();
  }
}
