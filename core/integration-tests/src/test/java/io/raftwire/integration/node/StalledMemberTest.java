// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.runtime.SystemEnvironment;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.testing.TestCluster;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** A member whose Raft thread stands still is not ready, runs no job, and loses its clients. */
@Tag("long")
class StalledMemberTest extends HostFixture {

  private final Environment environment = new SystemEnvironment("stalling");
  private final Set<Long> quiescent = ConcurrentHashMap.newKeySet();
  private final AtomicInteger jobs = new AtomicInteger();
  private final Mono<Void> job =
      Mono.using(jobs::incrementAndGet, count -> Mono.never(), count -> jobs.decrementAndGet());

  private void block(Pool pool, int worker) throws InterruptedException {
    CountDownLatch blocked = new CountDownLatch(1);
    Mono.fromCallable(
            () -> {
              blocked.countDown();
              gate.await();
              return true;
            })
        .subscribeOn(environment.scheduler(pool, worker))
        .subscribe();
    blocked.await();
  }

  /** Starts three hosts with two groups, and runs the job of one. Host 1 leads both. */
  private void leadOnHostOne(long group) {
    HostRecorder recorder =
        new HostRecorder() {
          @Override
          public void quiescent(long id, boolean now) {
            if (now) {
              quiescent.add(id);
            } else {
              quiescent.remove(id);
            }
          }
        };
    AtomicInteger built = new AtomicInteger();
    settings =
        builder -> {
          if (built.incrementAndGet() == 1) {
            builder.environment(environment).recorder(recorder);
          }
        };
    start(1, 2, 3);
    create(2, 1, 2, 3);
    moveLeaders(1);
    host(1).whileLeader(led -> led == group ? job : Mono.empty()).subscribe();
  }

  @Test
  void theStatusOfANodeExpiresAndRecovers() throws InterruptedException {
    AtomicReference<NodeStatus> recorded = new AtomicReference<>();
    NodeRecorder recorder =
        new NodeRecorder() {
          @Override
          public void status(NodeStatus status) {
            recorded.set(status);
          }
        };
    try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG)) {
      cluster
          .configure((id, builder) -> builder.environment(environment).recorder(recorder))
          .start(1);
      RaftNode<Long, Long, Sum> node = cluster.node(1);
      node.whileLeader(job).subscribe();
      AtomicLong watched = new AtomicLong(-1);
      var watch = node.watch(Sum::value).doOnNext(watched::set).then().toFuture();
      await(() -> jobs.get() == 1 && watched.get() == 0);

      try {
        // A blocked console also blocks each subscriber that logs.
        block(Pool.RESULTS, 0);
        block(Pool.RAFT, 0);
        await(() -> jobs.get() == 0 && watch.isDone() && !recorded.get().ready());
        assertThat(node.status().condition().label()).isEqualTo("a Raft thread is stalled");
        assertThat(node.status().isLeader()).isFalse();
        assertThat(get(node.clusterStatus()).leader()).isEmpty();
        StepVerifier.create(Mono.fromFuture(watch)).verifyError(RequestException.class);
        StepVerifier.create(node.propose(1L))
            .verifyErrorMatches(
                e -> e instanceof RequestException refusal && !refusal.isIndeterminate());
      } finally {
        gate.countDown();
      }
      await(() -> jobs.get() == 1 && recorded.get().ready());
      assertThat(get(node.propose(2L))).isEqualTo(2);
    }
  }

  @Test
  void aQuiescentLeaderOnAnotherThreadStillNoticesAPartition() throws InterruptedException {
    leadOnHostOne(1);
    await(() -> jobs.get() == 1 && quiescent.contains(1L));

    block(Pool.RAFT, 0);
    network.partition(ClusterFixture.id(1));

    await(() -> jobs.get() == 0 && !node(1, 1).status().ready());
  }

  /** Each of the groups 0 and 1 runs on the Raft thread with its number. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aHostLosesItsJobsClientsAndWatches(int group) throws InterruptedException {
    clientPorts = true;
    leadOnHostOne(group);
    try (var client =
        RaftClient.builder(new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
            .urls(clientUrl(1))
            .connector(network.connector())
            .requestTimeout(Duration.ofSeconds(40))
            .build()) {
      RaftGroup<Long, Long, Long, Long> remote = client.group(group);
      AtomicLong watched = new AtomicLong();
      remote.watch(1L).onErrorComplete().subscribe(watched::set);
      get(remote.propose(1L));
      await(() -> watched.get() == 1);

      block(Pool.RAFT, group);
      // Both commands are pending on the host before its status expires.
      get(Mono.when(remote.propose(2L), host(1).group(group).propose(4L)));
      await(() -> watched.get() == 7 && jobs.get() == 0 && !host(1).isReady());

      gate.countDown();
      awaitReady(1);
      assertThat(read(1, group)).isEqualTo(7);
    }
  }
}
