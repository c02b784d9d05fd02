// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server.peer;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.replication.Failures;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.spi.ForeignNode;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * Changes the cluster membership, after checks that prevent an operator from losing the quorum
 * (etcd's strict reconfiguration check).
 */
public final class Reconfiguration {

  static final String PROMOTE = "/members/promote/";

  private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final double READY_RATIO = 0.9;

  private final Replica replica;
  private final ForeignNode<?, ?, ?> node;
  private final Supplier<RaftTransport> transport;
  private final PeerClient client;
  private final boolean strict;
  private final Duration timeout;

  /**
   * Creates an instance.
   *
   * @param transport returns the transport of the running node
   * @param strict whether to reject changes that could cause a loss of quorum
   */
  public Reconfiguration(
      Replica replica,
      ForeignNode<?, ?, ?> node,
      Supplier<RaftTransport> transport,
      PeerClient client,
      boolean strict,
      Duration timeout) {
    this.replica = replica;
    this.node = node;
    this.transport = transport;
    this.client = client;
    this.strict = strict;
    this.timeout = timeout;
  }

  /** Adds or removes a member, or updates its peer URLs. */
  public Mono<Void> change(MemberChange change) {
    return propose(
        change,
        switch (change.type()) {
          case ADD -> () -> checkAdd(true);
          case ADD_LEARNER -> () -> checkAdd(false);
          case REMOVE -> () -> checkRemove(change.id());
          case UPDATE -> () -> {};
        });
  }

  private void checkAdd(boolean voter) {
    List<Member> voters = voters();
    if (voters.size() == 1) {
      return; // A single member must be able to grow, though it has no quorum meanwhile.
    }
    int quorum = quorum(voters.size() + 1);
    if (voter && started(voters) < quorum) {
      throw new EtcdException(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    }
    if (connected() < quorum) {
      throw new EtcdException(EtcdError.UNHEALTHY);
    }
  }

  private void checkRemove(long id) {
    List<Member> left = voters().stream().filter(member -> member.id() != id).toList();
    if (left.size() == voters().size()) {
      return; // A learner.
    }
    if (started(left) < quorum(left.size())) {
      throw new EtcdException(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
    }
    if ((id == replica.memberId() || isActive(id, Instant.now()))
        && connected() - 1 < quorum(left.size())) {
      throw new EtcdException(EtcdError.UNHEALTHY);
    }
  }

  /**
   * Promotes a learner to a voter. Runs on the leader, which knows whether the learner has caught
   * up.
   */
  public Mono<Void> promote(long id, @Nullable String token) {
    return replica.atLeader(
        () -> promoteLocally(id), leader -> promoteAt(leader, id, token), timeout);
  }

  private Mono<Void> promoteAt(PeerUrls leader, long id, @Nullable String token) {
    String path = PROMOTE + Long.toUnsignedString(id);
    return client
        .post(leader, path, ConfChangeV2.getDefaultInstance(), token, timeout)
        .onErrorMap(
            PeerClient.RefusedException.class,
            refused -> {
              String text = String.valueOf(refused.getMessage());
              for (EtcdError error :
                  List.of(
                      EtcdError.LEARNER_NOT_READY,
                      EtcdError.MEMBER_NOT_LEARNER,
                      EtcdError.MEMBER_NOT_ENOUGH_STARTED)) {
                if (text.contains(error.text().substring("etcdserver: ".length()))) {
                  return new EtcdException(error);
                }
              }
              return refused.status() == 404
                  ? new EtcdException(EtcdError.MEMBER_NOT_FOUND)
                  : refused;
            })
        // Wait for the local apply too, so that the member list shows the promotion.
        .then(replica.barrier());
  }

  Mono<Void> promoteLocally(long id) {
    return replica
        .caughtUp()
        .then(node.log().progress())
        .doOnNext(progress -> checkReady(id, progress))
        .then(
            propose(
                MemberChange.promote(id),
                () -> {
                  if (started(voters()) + 1 < quorum(voters().size() + 1)) {
                    throw new EtcdException(EtcdError.MEMBER_NOT_ENOUGH_STARTED);
                  }
                }));
  }

  private void checkReady(long id, Map<MemberId, PeerProgress> progress) {
    PeerProgress self = progress.get(MemberId.of(replica.memberId()));
    PeerProgress learner = progress.get(MemberId.of(id));
    if (self == null) {
      throw new EtcdException(EtcdError.NOT_LEADER);
    }
    if (learner == null) {
      throw new EtcdException(EtcdError.MEMBER_NOT_FOUND);
    }
    if (learner.match() < READY_RATIO * self.match()) {
      throw new EtcdException(EtcdError.LEARNER_NOT_READY);
    }
  }

  /**
   * Proposes a change, and completes when the store has applied it and the member list shows it.
   */
  private Mono<Void> propose(MemberChange change, Runnable strictCheck) {
    return Mono.defer(
            () -> {
              replica.store().members().check(change);
              if (strict) {
                strictCheck.run();
              }
              return node.proposeConfChange(raft(change));
            })
        .subscribeOn(ApiSchedulers.CALLS) // The check reads the store.
        // Another change may not have taken effect yet at the leader.
        .retryWhen(
            Retry.fixedDelay(Long.MAX_VALUE, PAUSE)
                .filter(
                    e ->
                        e instanceof RequestException refused
                            && refused.reason() == RequestException.Reason.REJECTED))
        .then()
        .timeout(timeout)
        .onErrorMap(Failures::translated);
  }

  private static ConfChange raft(MemberChange change) {
    ConfChangeType type =
        switch (change.type()) {
          case ADD -> ConfChangeType.ConfChangeAddNode;
          case ADD_LEARNER -> ConfChangeType.ConfChangeAddLearnerNode;
          case UPDATE -> ConfChangeType.ConfChangeUpdateNode;
          case REMOVE -> ConfChangeType.ConfChangeRemoveNode;
        };
    return ConfChange.newBuilder()
        .setType(type)
        .setNodeId(change.id())
        .setContext(change.context())
        .build();
  }

  private List<Member> voters() {
    return replica.store().members().all().stream().filter(member -> !member.learner()).toList();
  }

  private static long started(List<Member> members) {
    return members.stream().filter(member -> !member.name().isEmpty()).count();
  }

  private static int quorum(int members) {
    return members / 2 + 1;
  }

  /**
   * Counts the voters that have been connected for at least {@code HEALTH_INTERVAL}, including this
   * member.
   */
  private long connected() {
    Instant since = Instant.now().minus(HEALTH_INTERVAL);
    return voters().stream()
        .filter(member -> member.id() == replica.memberId() || isActive(member.id(), since))
        .count();
  }

  private boolean isActive(long id, Instant since) {
    return transport.get().peers().stream()
        .filter(peer -> peer.id().value() == id)
        .flatMap(peer -> peer.activeSince().stream())
        .anyMatch(start -> !start.isAfter(since));
  }
}
