// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.replication.EtcdStateMachine;
import io.raftwire.examples.etcd.replication.Failures;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The Raft node and its state machine, as seen by the client API. */
record Replica(
    Identity identity,
    RaftNode<ByteString, Outcome, EtcdStateMachine> node,
    EtcdStateMachine stateMachine,
    ServerConfig config,
    Mono<Void> onCaughtUp)
    implements LocalMember {

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration LEADER_PAUSE = Duration.ofMillis(50);

  @Override
  public EtcdStore store() {
    return stateMachine.store();
  }

  @Override
  public <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    return stateMachine.read(reader);
  }

  @Override
  public long quotaBytes() {
    return config.quotaBackendBytes;
  }

  @Override
  public Duration electionTimeout() {
    return config.election;
  }

  @Override
  public Duration requestTimeout() {
    return config.requestTimeout();
  }

  @Override
  public long clusterId() {
    return identity.cluster().value();
  }

  @Override
  public long memberId() {
    return identity.member().value();
  }

  @Override
  public long term() {
    return node.status().term();
  }

  @Override
  public long leader() {
    return node.status().leader().map(MemberId::value).orElse(0L);
  }

  @Override
  public long committedIndex() {
    return node.status().commitIndex();
  }

  @Override
  public Mono<Void> barrier() {
    return node.readIndex().then().onErrorMap(Failures::translated);
  }

  /** Retries {@link #barrier} until it succeeds. */
  Mono<Void> ready() {
    return barrier().retryWhen(Retry.fixedDelay(Long.MAX_VALUE, PAUSE));
  }

  /** Waits until the store has applied the local commit index, without contacting other members. */
  Mono<Void> caughtUp() {
    return Mono.defer(
        () -> {
          NodeStatus now = node.status();
          return Long.compareUnsigned(store().appliedIndex(), now.commitIndex()) >= 0
              ? Mono.empty()
              : node.awaitApplied(now.commitIndex()).onErrorMap(Failures::translated);
        });
  }

  boolean isLeader() {
    return node.status().isLeader();
  }

  /**
   * Confirms that this member is still the leader, since a stalled leader may not know that it was
   * deposed. Fails with an etcd error otherwise.
   */
  Mono<Void> confirmLeadership() {
    return barrier()
        .then(
            Mono.fromRunnable(
                () -> {
                  if (!isLeader()) {
                    throw new EtcdException(EtcdError.NOT_LEADER);
                  }
                }));
  }

  /**
   * Runs an operation on the leader, which may be this member. Retries while there is no leader or
   * the leader has changed.
   *
   * @param local runs the operation if this member is the leader
   * @param remote forwards the operation to the leader's peer URLs
   */
  <T> Mono<T> atLeader(
      Supplier<Mono<T>> local, Function<PeerUrls, Mono<T>> remote, Duration timeout) {
    return Mono.defer(() -> isLeader() ? local.get() : remote.apply(leaderUrls()))
        .retryWhen(Retry.fixedDelay(Long.MAX_VALUE, LEADER_PAUSE).filter(Replica::isTransient))
        .timeout(timeout)
        .onErrorMap(Failures::translated);
  }

  private PeerUrls leaderUrls() {
    NodeStatus now = node.status();
    return now.leader()
        .map(now.members().all()::get)
        .map(leader -> leader.urls())
        .orElseThrow(() -> new EtcdException(EtcdError.NO_LEADER));
  }

  private static boolean isTransient(Throwable failure) {
    return !(failure instanceof EtcdException known)
        || known.error() == EtcdError.NO_LEADER
        || known.error() == EtcdError.NOT_LEADER;
  }

  ClusterId cluster() {
    return identity.cluster();
  }

  @Override
  public List<String> endpoints() {
    return store().members().all().stream()
        .filter(member -> !member.learner())
        .map(Member::clientUrls)
        .flatMap(List::stream)
        .toList();
  }
}
