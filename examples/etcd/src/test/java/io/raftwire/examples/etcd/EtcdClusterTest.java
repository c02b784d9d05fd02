// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.raftwire.examples.etcd.TestClient.WHILE_UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.server.Internals;
import io.raftwire.examples.etcd.server.ServerConfig;
import io.raftwire.examples.etcd.store.mvcc.KvStore;
import io.raftwire.examples.etcd.store.mvcc.Watch;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class EtcdClusterTest {

  /** Keeps the leader while a thread is starved, since an election fails the writes in flight. */
  static final Consumer<ServerConfig.Builder> PATIENT =
      config -> config.timing(Duration.ofMillis(100), Duration.ofSeconds(3));

  @Test
  @Tag("long")
  void membersCanBeStoppedAndRestarted() {
    Path data;
    try (EtcdCluster cluster = EtcdCluster.start(3, PATIENT)) {
      assertThat(cluster.endpoints()).hasSize(3);
      client(cluster, 0).put("a", "1").block();
      assertThat(client(cluster, 1).get("a").block()).isEqualTo("1");

      cluster.stop(0);
      assertThatThrownBy(() -> cluster.member(0)).hasMessage("m1 is stopped");
      assertThat(client(cluster, 1).get("a").block()).isEqualTo("1"); // Waits for the next leader.
      client(cluster, 1).put("a", "2").block();
      cluster.restart(0);
      assertThatThrownBy(() -> cluster.restart(0)).hasMessageContaining("m1 is running");
      assertThat(client(cluster, 0).get("a").block()).isEqualTo("2");
      data = cluster.directory();
      assertThat(data).isNotEmptyDirectory();
    }
    assertThat(Files.exists(data)).isFalse();
  }

  @Test
  @Tag("long")
  void acknowledgedWritesSurviveACrashOfAllMembers() {
    try (EtcdCluster cluster = EtcdCluster.start(1)) {
      client(cluster, 0).put("a", "1").block();
      cluster.kill(0);
      cluster.restart(0);
      assertThat(client(cluster, 0).get("a").block()).isEqualTo("1");
    }
  }

  @Test
  void aLeaderThatDiesIsReplaced() {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      int leader = cluster.leader();
      cluster.kill(leader);
      assertThat(cluster.leader()).isNotEqualTo(leader);
      int other = (leader + 1) % 3;
      client(cluster, other).put("a", "1").retryWhen(WHILE_UNAVAILABLE).block();
      cluster.restart(leader);
      assertThat(client(cluster, leader).get("a").block()).isEqualTo("1");
    }
  }

  @Test
  @Tag("long")
  void aPausedMemberRespondsAfterResuming() throws IOException {
    try (EtcdCluster cluster = EtcdCluster.start(3)) {
      int leader = cluster.leader();
      TestClient client = client(cluster, leader);
      client.put("a", "1").block();
      cluster.pause(leader);
      assertThatThrownBy(() -> client.get("a").timeout(Duration.ofSeconds(1)).block())
          .hasCauseInstanceOf(TimeoutException.class);
      // New connections are still accepted.
      URI url = URI.create(cluster.endpoints().get(leader));
      new Socket(url.getHost(), url.getPort()).close();
      int next = cluster.leader();
      assertThat(next).isNotEqualTo(leader);
      client(cluster, next).put("a", "2").retryWhen(WHILE_UNAVAILABLE).block();

      cluster.resume(leader);
      assertThat(client.get("a").retryWhen(WHILE_UNAVAILABLE).block()).isEqualTo("2");
    }
  }

  @Test
  @Tag("long")
  void aPartitionedMemberServesOnlyStaleReads() {
    try (EtcdCluster cluster = EtcdCluster.start(3, PATIENT)) {
      int isolated = (cluster.leader() + 1) % 3;
      client(cluster, isolated).put("a", "1").block();
      cluster.partition(isolated);
      client(cluster, cluster.leader()).put("a", "2").block();
      assertThat(client(cluster, isolated).getSerializable("a").block()).isEqualTo("1");
      assertThatThrownBy(
              () -> client(cluster, isolated).get("a").timeout(Duration.ofMillis(500)).block())
          .isNotNull();
      cluster.healPartitions();
      assertThat(client(cluster, isolated).get("a").retryWhen(WHILE_UNAVAILABLE).block())
          .isEqualTo("2");
    }
  }

  @Test
  void clearWaitsForALaggingMember() {
    try (EtcdCluster cluster = EtcdCluster.start(3, PATIENT)) {
      int leader = cluster.leader();
      KvStore lagging = Internals.host(cluster.member(leader == 2 ? 1 : 2)).store().keys();
      // A watch is notified on the apply thread, which this one holds up.
      CompletableFuture<Boolean> released = new CompletableFuture<>();
      Runnable lag = released::join;
      lagging
          .watches()
          .watch(copyFromUtf8("a"), ByteString.EMPTY, Watch.Options.NEWEST, lag)
          .poll();
      long revision =
          cluster.member(leader).client().put("a", "1").block().getHeader().getRevision();

      CompletableFuture<Long> cleared =
          CompletableFuture.runAsync(cluster::clear).thenApply(done -> lagging.revision());
      try {
        // The member lags until the leader has deleted the key, however long that takes.
        KvStore leading = Internals.host(cluster.member(leader)).store().keys();
        await().atMost(Duration.ofMinutes(1)).until(() -> leading.revision() > revision);
        assertThat(cleared).failsWithin(Duration.ofMillis(300));
      } finally {
        released.complete(true);
      }

      assertThat(cleared.join()).isGreaterThan(revision);
    }
  }

  @Test
  void settingsAreAppliedToMembers() {
    try (EtcdCluster cluster = EtcdCluster.start(1, config -> config.quotaBackendBytes(1))) {
      assertThatThrownBy(() -> client(cluster, 0).put("a", "1").block())
          .hasMessageContaining("database space exceeded");
    }
  }

  @Test
  void aClusterResumesFromItsDirectory(@TempDir Path directory) {
    List<Integer> ports =
        Stream.generate(Ports::free)
            .filter(port -> port % 2 == 0 && Ports.isFree(port + 1))
            .limit(3)
            .toList();
    try (EtcdCluster cluster = EtcdCluster.start(directory, ports)) {
      client(cluster, 0).put("a", "1").retryWhen(WHILE_UNAVAILABLE).block();
    }
    try (EtcdCluster cluster = EtcdCluster.start(directory, ports)) {
      assertThat(client(cluster, 2).get("a").block()).isEqualTo("1");
    }
  }

  @Test
  void closeReleasesAllResources() {
    EtcdCluster cluster = EtcdCluster.start(3, PATIENT);
    client(cluster, 0).put("a", "1").block();
    cluster.kill(1);
    cluster.pause(2);
    List<Integer> ports =
        cluster.endpoints().stream().map(url -> URI.create(url).getPort()).toList();
    cluster.close();
    assertThat(cluster.directory()).doesNotExist();
    assertThat(ports).allMatch(Ports::isFree);
    // Reactor's own threads are shared by the whole JVM, so only Raftwire's are checked.
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .map(Thread::getName)
                    .noneMatch(name -> name.startsWith("raftwire-")));
  }

  private static TestClient client(EtcdCluster cluster, int member) {
    return new TestClient(cluster.endpoints().get(member));
  }
}
