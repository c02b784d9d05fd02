// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Counts the bytes that snapshots take over real HTTP. */
@Tag("long")
@Timeout(120)
class SnapshotBytesTest {

  private static final int FILE_BYTES = 32 << 20;
  private static final Predicate<String> SNAPSHOTS =
      Pattern.compile("^POST \\S*/snapshot").asPredicate();

  private final List<TcpProxy> proxies = new ArrayList<>();
  private final List<PeerUrls> targets = new ArrayList<>();
  private final List<Mono<Void>> kills = new ArrayList<>();

  @TempDir private Path directory;

  /** A sum, whose snapshot is one large file that changes entirely with each command. */
  private static final class LargeSum implements StateMachine<String, Long> {
    private long sum;

    @Override
    public Long apply(String command, Context context) {
      sum += Long.parseLong(command);
      return sum;
    }

    @Override
    public SnapshotWriter snapshot() {
      long captured = sum;
      return target -> {
        byte[] bytes = random(captured, FILE_BYTES);
        Files.write(target, ByteBuffer.wrap(bytes).putLong(captured).array());
      };
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      sum = ByteBuffer.wrap(Files.readAllBytes(snapshot)).getLong();
    }
  }

  @BeforeEach
  void startProxies() throws IOException {
    for (int id = 1; id <= 3; id++) {
      int port = Ports.free();
      targets.add(PeerUrls.of("http://127.0.0.1:" + port));
      proxies.add(new TcpProxy(port));
    }
  }

  @AfterEach
  void stopAll() {
    Mono.when(kills).block();
    proxies.forEach(TcpProxy::close);
  }

  @Test
  void aNodeGetsOneLargeFileOverConnectionsThatBreak() {
    RaftNode<String, Long, LargeSum> founder = found(new LargeSum());
    founder.propose("5").then(founder.snapshot()).block();
    breakEachQuarter(proxy(2));

    assertThat(join(2, new LargeSum()).read(state -> state.sum).block()).isEqualTo(5);
    assertResumed(proxy(2));
  }

  @Test
  void aHostGetsOneLargeFileOverConnectionsThatBreak() {
    RaftHost<String, Long, LargeSum> first = host(1);
    RaftHost<String, Long, LargeSum> second = host(2);
    Mono.when(first.start(), second.start()).then(first.found()).block();
    first.createGroup(7, Set.of(first.id())).block();
    RaftNode<String, Long, LargeSum> leader = first.replica(7).orElseThrow();
    leader.propose("5").then(leader.snapshot()).block();
    breakEachQuarter(proxy(2));

    first.admin().addReplica(7, second.id()).block();

    assertThat(second.replica(7).orElseThrow().read(state -> state.sum).block()).isEqualTo(5);
    assertResumed(proxy(2));
  }

  // A socket's buffers may hold a whole quarter, which a slow receiver would lose at each break.
  private void breakEachQuarter(TcpProxy proxy) {
    proxy.breakAfter(
        FILE_BYTES / 4,
        SNAPSHOTS.and(
            head -> {
              long expected = (proxy.broken() + 1L) * FILE_BYTES / 5;
              Awaitility.await()
                  .atMost(Duration.ofMinutes(1))
                  .ignoreException(UncheckedIOException.class)
                  .until(() -> downloadedBytes() >= expected);
              return true;
            }));
  }

  private long downloadedBytes() throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> String.valueOf(file.getParent()).endsWith(".partial"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  // What was in the receiver's buffers at a break is sent again.
  private static void assertResumed(TcpProxy proxy) {
    assertThat(proxy.broken()).isGreaterThanOrEqualTo(3);
    assertThat(proxy.toServer(SNAPSHOTS)).isBetween((long) FILE_BYTES, 2L * FILE_BYTES);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no fsync of a directory")
  void aRocksDbReplicaGetsOnlyTheNewTablesAfterAnAbsence() {
    RaftNode<String, Long, RocksStore> leader = found(new RocksStore());
    Flux.range(0, 16)
        .map(key -> key + "=" + Base64.getEncoder().encodeToString(random(key, 512 << 10)))
        .concatMap(leader::propose)
        .then(leader.snapshot())
        .block();
    join(2, new RocksStore());
    RaftNode<String, Long, RocksStore> absent = join(3, new RocksStore());
    long whole = proxy(3).toServer(SNAPSHOTS);
    // A clean shutdown replaces the received snapshot with a checkpoint.
    absent.propose("before=1").then(absent.stop()).block();
    leader.propose("during=2").then(leader.snapshot()).block();

    RaftNode<String, Long, RocksStore> back = join(3, new RocksStore());

    assertThat(back.read(store -> store.get("during")).block()).isEqualTo("2");
    assertThat(back.read(store -> store.get("0")).block()).hasSizeGreaterThan(512 << 10);
    assertThat(whole).isGreaterThan(8 << 20);
    assertThat(proxy(3).toServer(SNAPSHOTS) - whole).isBetween(1L, whole / 50);
  }

  private TcpProxy proxy(int id) {
    return proxies.get(id - 1);
  }

  private <S extends StateMachine<String, Long>> RaftNode<String, Long, S> found(S machine) {
    RaftNode<String, Long, S> node =
        builder(1, machine).initialMembers("1=" + proxy(1).url()).build();
    kills.add(node.kill());
    node.start().then(node.found()).block();
    return node;
  }

  private <S extends StateMachine<String, Long>> RaftNode<String, Long, S> join(int id, S machine) {
    RaftNode<String, Long, S> node =
        builder(id, machine).url(proxy(id).url()).join(proxy(1).url()).build();
    kills.add(node.kill());
    node.start().then(node.statuses().any(now -> now.members().voters().size() == id)).block();
    return node;
  }

  private <S extends StateMachine<String, Long>> RaftNodeBuilder<String, Long, S> builder(
      int id, S machine) {
    return RaftNode.builder(MemberId.of(id), machine, Codec.STRING, Codec.LONG)
        .directory(directory.resolve("member-" + id))
        .transport(RaftHttpTransport.factory(http -> http.listenUrls(targets.get(id - 1))))
        .requestTimeout(Duration.ofSeconds(60))
        .snapshotCatchUpEntries(0);
  }

  private RaftHost<String, Long, LargeSum> host(int id) {
    RaftHost<String, Long, LargeSum> host =
        RaftHost.builder(MemberId.of(id), group -> new LargeSum(), Codec.STRING, Codec.LONG)
            .directory(directory.resolve("host-" + id))
            .url(proxy(id).url())
            .initialMembers("1=" + proxy(1).url() + ",2=" + proxy(2).url())
            .transport(
                HttpMultiplexTransport.factory(
                    ClusterId.of(1), http -> http.listenUrls(targets.get(id - 1))))
            .requestTimeout(Duration.ofSeconds(60))
            .snapshotCatchUpEntries(0)
            .build();
    kills.add(host.kill());
    return host;
  }

  private static byte[] random(long seed, int size) {
    byte[] bytes = new byte[size];
    new Random(seed).nextBytes(bytes);
    return bytes;
  }
}
