// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static io.raftwire.examples.etcd.server.Members.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.examples.etcd.etcdserverpb.AlarmMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.mvccpb.KeyValue;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.server.tasks.CorruptionCheck.Settings;
import io.raftwire.examples.etcd.store.backend.Bucket;
import io.raftwire.examples.etcd.store.backend.SqliteBackend;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

@Tag("long")
class CorruptionCheckTest {

  private static final Duration OFTEN = Duration.ofMillis(200);

  @TempDir private Path directory;

  @Test
  void leaderDetectsCorruptMember() throws Exception {
    try (Members members = begin(new Settings(false, OFTEN, Duration.ZERO))) {
      assertThat(members.get("a").host().store().alarms().get(AlarmType.NONE)).isEmpty();
      long id = corrupt(members, "c");
      assertThatThrownBy(
              () -> start(members, "c", new Settings(true, Duration.ZERO, Duration.ZERO)))
          .hasMessageContaining("found data inconsistency with peers");
      members.stop("c");

      start(members, "c", Settings.NONE);
      assertThat(alarms(members)).extracting(AlarmMember::getMemberID).contains(id);
      assertThat(members.put("a", "key", "value").error()).isEqualTo(EtcdError.CORRUPT);
    }
  }

  @Test
  void compactionHashesDetectCorruptMember() throws Exception {
    Settings settings = new Settings(false, Duration.ZERO, OFTEN);
    try (Members members = begin(settings)) {
      long id = corrupt(members, "c");
      members.read("a", "key"); // Waits for the next leader.
      members.propose(
          "a",
          InternalRaftRequest.newBuilder()
              .setCompaction(CompactionRequest.newBuilder().setRevision(4)));
      // Identifying the corrupt member requires a majority.
      for (EtcdServer sound : members.all()) {
        await().atMost(SOON).until(() -> !sound.host().store().keys().compactionHashes().isEmpty());
      }
      start(members, "c", settings);
      assertThat(alarms(members)).extracting(AlarmMember::getMemberID).containsExactly(id);
    }
  }

  private Members begin(Settings settings) {
    Members members = new Members(directory, "a", "b", "c").withLongElectionTimeout();
    Flux.merge(
            List.of("a", "b", "c").stream()
                .map(
                    name ->
                        members.start(
                            members
                                .config(name)
                                .corruptionCheck(
                                    settings.initially(),
                                    settings.interval(),
                                    settings.compactionInterval())))
                .toList())
        .blockLast(SOON);
    for (int i = 0; i < 5; i++) {
      members.put("a", "key", "value " + i);
    }
    members.read("c", "key");
    return members;
  }

  private static void start(Members members, String name, Settings settings) {
    members
        .start(
            members
                .config(name)
                .corruptionCheck(
                    settings.initially(), settings.interval(), settings.compactionInterval()))
        .block(SOON);
  }

  /** Stops a member and modifies a value directly in its backend. */
  private long corrupt(Members members, String name) throws Exception {
    long id = members.get(name).host().memberId();
    members.stop(name);
    try (SqliteBackend store = new SqliteBackend(directory.resolve(name).resolve("store"))) {
      store.scan(
          Bucket.KEY,
          ByteString.EMPTY,
          null,
          (revision, record) -> {
            KeyValue before = parse(record);
            KeyValue after =
                before.toBuilder().setValue(ByteString.copyFromUtf8("value x")).build();
            store.put(Bucket.KEY, revision, after.toByteString());
            return false;
          });
      store.commit();
    }
    return id;
  }

  private static KeyValue parse(ByteString record) {
    try {
      return KeyValue.parseFrom(record);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException(e);
    }
  }

  private static List<AlarmMember> alarms(Members members) {
    return Mono.fromSupplier(() -> members.get("a").host().store().alarms().get(AlarmType.CORRUPT))
        .filter(alarms -> !alarms.isEmpty())
        .repeatWhenEmpty(again -> again.delayElements(Duration.ofMillis(50)))
        .block(SOON);
  }
}
