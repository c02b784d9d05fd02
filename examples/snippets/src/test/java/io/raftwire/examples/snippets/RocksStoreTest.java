// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;

/** Runs the sample to which core/docs/node.md links on real directories. */
@Tag("long")
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no fsync of a directory")
class RocksStoreTest {

  private final TestCluster<String, Long, RocksStore> cluster =
      new TestCluster<>(RocksStore::new, Codec.STRING, Codec.LONG)
          .configure((id, builder) -> builder.snapshotCount(40).snapshotCatchUpEntries(0));

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  @Test
  void theGuideLinksToThisStateMachine() throws IOException {
    assertThat(Files.readString(Documents.ROOT.resolve("core/docs/node.md")))
        .contains(RocksStore.class.getName().replace('.', '/') + ".java)");
  }

  @Test
  void theStateSurvivesARestartAndAKill() {
    cluster.start(1);
    put(cluster.node(1), 0, 50);
    cluster.restart(1);
    assertHas(cluster.node(1), 50);

    // The last of these are only in the memtable, so the node applies them again.
    put(cluster.node(1), 50, 110);
    cluster.kill(1);
    cluster.restart(1);
    assertHas(cluster.node(1), 110);
  }

  @Test
  void aNewAndAReturningMemberRestoreASnapshot() {
    cluster.start(2);
    put(cluster.node(1), 0, 100);
    int third = cluster.join();
    assertHas(cluster.node(third), 100);

    cluster.kill(third);
    put(cluster.node(cluster.leader()), 100, 200);
    cluster.restart(third);
    assertHas(cluster.node(third), 200);

    cluster.kill(third);
    cluster.restart(third);
    assertHas(cluster.node(third), 200);
  }

  @Test
  void aBackupReplacesASnapshotWhoseOwnFileIsDamaged(@TempDir Path directory) throws IOException {
    cluster.start(1);
    put(cluster.node(1), 0, 10);
    damage(cluster.node(1).snapshot().block().path(), "MANIFEST.*");

    cluster.node(1).backup(directory.resolve("backup")).block();

    assertHas(cluster.node(1), 10);
  }

  @Test
  void damageThatTheStoreSharesIsNotPassedOn(@TempDir Path directory) throws IOException {
    cluster.start(1);
    put(cluster.node(1), 0, 10);
    damage(cluster.node(1).snapshot().block().path(), ".*sst");

    assertThatThrownBy(cluster.node(1).backup(directory.resolve("backup"))::block)
        .isInstanceOf(RaftwireException.class);

    assertThatThrownBy(cluster.node(1).onTermination()::block)
        .hasMessageContaining("store shares this file");
  }

  private static void damage(Path snapshot, String name) throws IOException {
    try (Stream<Path> files = Files.list(snapshot)) {
      Path file =
          files.filter(each -> each.getFileName().toString().matches(name)).findAny().orElseThrow();
      byte[] bytes = Files.readAllBytes(file);
      bytes[10] ^= 1;
      Files.write(file, bytes);
    }
  }

  @Test
  void aReplicaMovesToAnotherHostAndBack(@TempDir Path root) {
    MemoryNetwork network = new MemoryNetwork();
    List<RaftHost<String, Long, RocksStore>> hosts =
        IntStream.rangeClosed(1, 3).mapToObj(id -> host(id, root, network)).toList();
    RaftHost<String, Long, RocksStore> first = hosts.get(0);
    RaftHost<String, Long, RocksStore> second = hosts.get(1);
    try {
      Flux.fromIterable(hosts).flatMap(RaftHost::start).then(first.found()).block();
      first.createGroup(7, Set.of(first.id())).block();
      put(first.replica(7).orElseThrow(), 0, 100);

      first.admin().moveReplica(7, first.id(), second.id()).block();
      assertHas(second.replica(7).orElseThrow(), 100);
      put(second.replica(7).orElseThrow(), 100, 200);

      second.admin().moveReplica(7, second.id(), first.id()).block();
      assertHas(first.replica(7).orElseThrow(), 200);
    } finally {
      Flux.fromIterable(hosts).flatMap(RaftHost::kill).blockLast();
    }
  }

  private static RaftHost<String, Long, RocksStore> host(int id, Path root, MemoryNetwork network) {
    return RaftHost.builder(MemberId.of(id), group -> new RocksStore(), Codec.STRING, Codec.LONG)
        .directory(root.resolve("host-" + id))
        .url("http://host-" + id + ":2380")
        .initialMembers("1=http://host-1:2380,2=http://host-2:2380,3=http://host-3:2380")
        .transport(network::multiplex)
        .heartbeatInterval(Duration.ofMillis(20))
        .electionTimeout(Duration.ofMillis(200))
        .requestTimeout(Duration.ofSeconds(30))
        .snapshotCount(40)
        .snapshotCatchUpEntries(0)
        .build();
  }

  private static void put(RaftNode<String, Long, RocksStore> node, int from, int to) {
    Flux.range(from, to - from).concatMap(key -> node.propose(key + "=value " + key)).blockLast();
  }

  private static void assertHas(RaftNode<String, Long, RocksStore> node, int keys) {
    assertThat(
            node.read(
                    store -> IntStream.range(0, keys).mapToObj(key -> store.get("" + key)).toList())
                .block())
        .isEqualTo(IntStream.range(0, keys).mapToObj(key -> "value " + key).toList());
  }
}
