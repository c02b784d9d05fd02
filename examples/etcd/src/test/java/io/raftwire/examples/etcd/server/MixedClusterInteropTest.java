// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static io.raftwire.examples.etcd.server.Members.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.ClusterId;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.server.peer.PeerClient;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import tools.jackson.databind.JsonNode;

/** Runs a cluster of one Go etcd member and two Java members. */
@Tag("interop")
@Tag("mixed-cluster")
class MixedClusterInteropTest {

  @TempDir private Path directory;
  private Members ours;

  @Test
  void goAndJavaMembersHaveTheSameKeys() throws Exception {
    try (Members members = new Members(directory, "a", "b", "real").withLongElectionTimeout()) {
      ours = members;
      ours.start("a", "b");
      long id;
      try (RealMember real = real()) {
        id = id("real");
        ours.put("a", "key", "from a");
        assertThat(read(real, "key")).isEqualTo("from a");
        put(real, "key", "from the real one");
        assertThat(ours.read("b", "key")).isEqualTo("from the real one");
        requireSameHashes(real);

        transferLeadershipTo(id);
        followTheRealOne(real);
        requireSameHashes(real);
        requireCompared();
        real.post(
            "/v3/maintenance/transfer-leadership",
            Map.of("targetID", Long.toUnsignedString(id("a"))));
      }

      assertThat(ours.read("a", "other 19")).isEqualTo("value 199");
      // Enough entries that the stopped member needs a snapshot to catch up.
      for (int i = 0; i < 200; i++) {
        ours.put("a", "key " + i % 20, "value " + i);
      }
      for (int i = 0; i < 2; i++) {
        try (RealMember real = real()) {
          assertThat(read(real, "key 19")).isEqualTo("value 199");
          if (i == 0) {
            assertThat(directory.resolve("real/log")).content().contains("applied snapshot");
          }
          put(real, "key", "after the snapshot");
          requireSameHashes(real);
        }
      }
    }
  }

  /** Retries, because a leadership transfer is aborted after an election timeout. */
  private void transferLeadershipTo(long id) {
    await()
        .atMost(SOON)
        .ignoreExceptions()
        .until(
            () -> {
              for (EtcdServer member : ours.all()) {
                if (member.status().isLeader()) {
                  member.operations().transferLeadership(id).block(SOON);
                }
              }
              return ours.all().stream().allMatch(member -> member.host().leader() == id);
            });
  }

  private void followTheRealOne(RealMember real) throws Exception {
    ours.put("a", "key", "proposed to the real leader");
    ours.propose(
        "b",
        InternalRaftRequest.newBuilder()
            .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(5).setTTL(100)));
    assertThat(ours.get("a").operations().renew(5).block(SOON)).isEqualTo(100);

    // The reverse direction: a Java member receives a snapshot from the Go leader.
    ours.stop("b");
    for (int i = 0; i < 200; i++) {
      put(real, "other " + i % 20, "value " + i);
    }
    ours.start("b");
    assertThat(ours.read("b", "other 19")).isEqualTo("value 199");
  }

  /**
   * Asserts that the Go leader has fetched the hashes of both Java members, and that its own hash
   * can be fetched.
   */
  private void requireCompared() {
    Mono.fromCallable(() -> Files.readString(directory.resolve("real/log")))
        .filter(log -> log.contains("\"number-of-peers-checked\":2"))
        .repeatWhenEmpty(again -> again.delayElements(Duration.ofMillis(100)))
        .block(SOON);
    KvHash hash = ours.hash("a");
    PeerClient client = new PeerClient(null);
    ClusterId cluster = ClusterId.of(ours.get("a").host().clusterId());
    assertThat(client.hash(ours.cluster().get("real"), cluster, hash.revision(), SOON).block(SOON))
        .isEqualTo(hash);
    client.close().block(SOON);
    assertThat(ours.get("a").host().store().alarms().get(AlarmType.NONE)).isEmpty();
  }

  private RealMember real() throws Exception {
    Path home = Files.createDirectories(directory.resolve("real"));
    return new RealMember(
        Programs.etcd("3.7"),
        home,
        ours.cluster().get("real").toString(),
        ",a=" + ours.cluster().get("a") + ",b=" + ours.cluster().get("b"),
        "--corrupt-check-time=200ms",
        "--snapshot-count=50",
        "--snapshot-catchup-entries=10",
        "--heartbeat-interval=50",
        "--election-timeout=2000");
  }

  private long id(String name) {
    return ours.get("a").host().store().members().all().stream()
        .filter(member -> member.name().equals(name))
        .findAny()
        .map(Member::id)
        .orElseThrow();
  }

  private void requireSameHashes(RealMember real) throws IOException {
    long revision = ours.hash("a").revision();
    JsonNode theirs = real.post("/v3/maintenance/hashkv", Map.of("revision", revision));
    for (String name : List.of("a", "b")) {
      assertThat(Integer.toUnsignedLong(ours.hash(name).value()))
          .as("HashKV of %s at %d", name, revision)
          .isEqualTo(theirs.path("hash").asLong());
    }
  }

  private static String read(RealMember real, String key) throws IOException {
    JsonNode found = real.post("/v3/kv/range", Map.of("key", base64(key)));
    byte[] value = Base64.getDecoder().decode(found.at("/kvs/0/value").asString());
    return new String(value, StandardCharsets.UTF_8);
  }

  private static void put(RealMember real, String key, String value) throws IOException {
    real.post("/v3/kv/put", Map.of("key", base64(key), "value", base64(value)));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
