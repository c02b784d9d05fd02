// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

import static io.raftwire.examples.etcd.RealMember.base64;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.store.backend.MemoryBackend;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The same changes to a real etcd and to a store lead to the same HashKV. */
@Tag("interop")
class HashKvInteropTest {

  private static final int ROUNDS = 1000;

  private final SplittableRandom random = new SplittableRandom(seed());
  private final MemoryBackend backend = new MemoryBackend();
  private KvStore store = new KvStore(backend, new LeasedKeys(), null);

  @TempDir Path directory;

  private static long seed() {
    long seed = Long.getLong("seed", System.nanoTime());
    System.out.println("-Dseed=" + seed);
    return seed;
  }

  @Test
  void etcd34HasTheSameHashes() throws Exception {
    compare(Programs.etcd("3.4"), false);
  }

  @Test
  void etcd37HasTheSameHashes() throws Exception {
    compare(Programs.etcd("3.7"), true);
  }

  private void compare(String program, boolean remembersHashes) throws Exception {
    try (RealMember member = new RealMember(program, directory)) {
      for (int round = 1; round <= ROUNDS; round++) {
        change(member);
        if (round % 100 == 0) {
          compareHashes(member);
          long from = Math.max(1, store.compactRevision()) + 1;
          // Not the latest revision: it is compacted below, and etcd rejects a repeated compaction.
          compact(member, random.nextLong(from, store.revision()), remembersHashes);
        }
      }
      store = new KvStore(backend, new LeasedKeys(), null);
      compareHashes(member);
      deleteAll(member);
      compareHashes(member);
      compact(member, store.revision() - 1, remembersHashes);
      compact(member, store.revision(), remembersHashes);
      for (long before = store.revision(); store.revision() == before; ) {
        change(member); // Deletions alone change nothing now.
      }
      compareHashes(member);
      compact(member, store.revision(), remembersHashes);
    }
  }

  private void compact(RealMember member, long at, boolean remembersHashes) throws Exception {
    member.post("/v3/kv/compaction", Map.of("revision", at, "physical", true));
    store.compact(at);
    while (store.compactSome()) {
      // until it is done
    }
    if (remembersHashes) {
      assertThat(store.hash(at)).isEqualTo(member.hash(at));
    }
    compareHashes(member);
  }

  private void compareHashes(RealMember member) throws Exception {
    assertThat(store.hash(0)).isEqualTo(member.hash(0));
    for (int i = 0; i < 3; i++) {
      long from = Math.max(1, store.compactRevision()) + 1;
      if (from < store.revision()) {
        long at = random.nextLong(from, store.revision());
        assertThat(store.hash(at)).as("at %d", at).isEqualTo(member.hash(at));
      }
    }
  }

  private void change(RealMember member) throws Exception {
    List<Map<String, ?>> operations = new ArrayList<>();
    Set<ByteString> seen = new HashSet<>();
    try (KvWrite write = store.write()) {
      for (int i = random.nextInt(5); i >= 0; i--) {
        ByteString key = ByteString.copyFromUtf8("key" + random.nextInt(40));
        if (!seen.add(key)) {
          continue;
        }
        if (random.nextInt(5) < 3) {
          byte[] value = new byte[random.nextInt(60)];
          random.nextBytes(value);
          ByteString bytes = ByteString.copyFrom(value);
          write.put(key, bytes, 0);
          operations.add(Map.of("request_put", Map.of("key", base64(key), "value", base64(bytes))));
        } else {
          write.deleteRange(key, ByteString.EMPTY);
          operations.add(Map.of("request_delete_range", Map.of("key", base64(key))));
        }
      }
    }
    JsonNode response = member.post("/v3/kv/txn", Map.of("success", operations));
    assertThat(response.path("header").path("revision").asLong())
        .as("%s", response)
        .isEqualTo(store.revision());
  }

  private void deleteAll(RealMember member) throws Exception {
    ByteString all = ByteString.copyFrom(new byte[1]);
    try (KvWrite write = store.write()) {
      write.deleteRange(all, all);
    }
    member.post("/v3/kv/deleterange", Map.of("key", base64(all), "range_end", base64(all)));
  }
}
