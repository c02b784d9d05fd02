// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.spring.JobQueue.Add;
import io.raftwire.spring.JobQueue.Command;
import io.raftwire.spring.JobQueue.Size;
import io.raftwire.spring.JobQueue.Take;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A sharded job queue has no line for routing, failover, request ids or snapshots. */
@Tag("long")
@Timeout(300)
class JobQueueTest {

  private static final int HOSTS = 5;
  private static final int SHARDS = 4;
  private static final int JOBS = 200;

  @TempDir private Path directory;

  private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();
  private List<String> urls = List.of();

  /** The whole application, apart from {@link JobQueue}. */
  record Jobs(RaftClient<Command, String, Size, Integer> client) {
    Mono<String> add(int job) {
      return client.group(job % SHARDS).propose(new Add("job-" + job));
    }

    Mono<String> take(int shard) {
      return client.group(shard).propose(new Take());
    }

    Flux<Integer> sizes(int shard) {
      return client.group(shard).watch(new Size());
    }
  }

  @AfterEach
  void close() {
    contexts.parallelStream().forEach(AnnotationConfigApplicationContext::close);
  }

  @Test
  void noJobIsLostOrDoubledWhenAHostIsKilled() throws IOException {
    urls = Fixtures.freePorts(2 * HOSTS).stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<RaftHost<?, ?, ?>> hosts = new ArrayList<>();
    IntStream.range(0, HOSTS).forEach(index -> hosts.add(startHost(index)));
    hosts.get(0).found().block();
    eventually()
        .until(() -> hosts.stream().allMatch(one -> one.catalog().placements().size() == SHARDS));
    assertThat(hosts.get(0).catalog().hosts()).hasSize(HOSTS);

    // The client is given only the host that will be killed, which leads the first shard.
    eventually().until(() -> leader(hosts) >= 0);
    int victim = Math.max(0, leader(hosts));
    Jobs jobs =
        start(
                Jobs.class,
                "raftwire.client.urls=" + urls.get(HOSTS + victim),
                "raftwire.client.request-timeout=1m")
            .getBean(Jobs.class);
    CompletableFuture<List<Integer>> sizes =
        jobs.sizes(0).takeUntil(size -> size == JOBS / SHARDS).collectList().toFuture();
    List<String> added =
        Flux.range(0, JOBS)
            .flatMap(jobs::add, 16)
            .index()
            .flatMap(
                job ->
                    job.getT1() == JOBS / 2
                        ? hosts.get(victim).kill().thenReturn(job.getT2())
                        : Mono.just(job.getT2()))
            .collectList()
            .block();
    assertThat(added).hasSize(JOBS).doesNotHaveDuplicates();
    assertThat(sizes.join()).isSorted();

    // The killed host restores its snapshots. Then each host serves the shards that it lacks, too.
    contexts.get(victim).close();
    hosts.set(victim, startHost(victim));
    eventually().until(hosts.get(victim)::isReady);
    assertThat(hosts.stream().mapToInt(host -> host.replicas().size()).sum()).isEqualTo(3 * SHARDS);
    for (RaftHost<?, ?, ?> host : hosts) {
      for (int shard = 0; shard < SHARDS; shard++) {
        RaftGroup<?, ?, Size, Integer> group = host.group(shard);
        assertThat(group.read(new Size()).block()).isEqualTo(JOBS / SHARDS);
      }
    }
    assertThat(Flux.range(0, JOBS).flatMap(job -> jobs.take(job % SHARDS), 16).toIterable())
        .containsExactlyInAnyOrderElementsOf(added);
  }

  private static int leader(List<RaftHost<?, ?, ?>> hosts) {
    return IntStream.range(0, HOSTS)
        .filter(i -> hosts.get(i).replica(0).filter(node -> node.status().isLeader()).isPresent())
        .findFirst()
        .orElse(-1);
  }

  private RaftHost<?, ?, ?> startHost(int index) {
    return start(
            JobQueue.Factory.class,
            "raftwire.directory=" + directory.resolve("host-" + index),
            "raftwire.url=" + urls.get(index),
            "raftwire.initial-members=" + String.join(",", urls.subList(0, HOSTS)),
            "raftwire.client-port.url=" + urls.get(HOSTS + index),
            "raftwire.groups=" + SHARDS,
            "raftwire.snapshot-count=10",
            "raftwire.request-timeout=1m",
            "raftwire.exit-on-termination=false")
        .getBean(RaftHost.class);
  }

  private ApplicationContext start(Class<?> application, String... properties) {
    var context = new AnnotationConfigApplicationContext();
    contexts.add(context);
    TestPropertyValues.of(properties).applyTo(context);
    context.register(
        application, RaftwireAutoConfiguration.class, RaftwireClientAutoConfiguration.class);
    context.refresh();
    return context;
  }
}
