// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.internal.proto.AdminResponseEnvelope;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Backups of a host's groups. */
class RaftHostBackupTest extends HostFixture {

  @Test
  @Tag("long")
  void aDeletedGroupIsRestoredOnOneHostAndSpreadsToTheOthers() throws IOException {
    machines = group -> Sum.of(group == 1 ? Sum.Kind.DURABLE : Sum.Kind.MEMORY);
    start(1, 2, 3);
    create(3, 1, 2, 3);
    for (long group = 0; group < 3; group++) {
      get(node(1, group).propose("first", 10 + group));
    }
    Path all = root.resolve("all");
    Path some = root.resolve("some");
    get(backup(host(2), all));
    get(host(1).admin().backup(some, Set.of(2L), bytes -> {}));
    assertThat(BackupInfo.verify(all).indexes().keySet()).containsExactly(0L, 1L, 2L);
    assertThat(BackupInfo.verify(some).indexes().keySet()).containsExactly(2L);
    assertFails(host(3).admin().restoreGroup(1, all))
        .hasMessageContaining("never created, or was deleted");

    for (long group = 0; group < 3; group++) {
      add(1, group, 1000);
      get(host(3).admin().deleteGroup(group));
    }
    assertFails(host(3).admin().restoreGroup(1, some)).hasMessageContaining("group 1 among");
    assertThat(host(3).catalog().storedGroups()).isEmpty();
    for (int group = 0; group < 3; group++) {
      get(host(1 + group).admin().restoreGroup(group, all));
      awaitPlaced(group, 1, 2, 3);
      assertThat(add(3, group, 100)).isEqualTo(110 + group);
      assertThat(get(node(2, group).propose("first", 10L + group))).isEqualTo(10 + group);
    }

    Files.delete(all);
    get(host(2).stop());
    start(2);
    assertThat(read(2, 1)).isEqualTo(111);

    get(host(1).stopGroup(1).then(backup(host(1), all)));
    assertThat(BackupInfo.verify(all).indexes()).containsOnlyKeys(0L, 1L, 2L);
  }

  @Test
  @Tag("long")
  void aRestoreThatLosesToACreationLeavesNoMissingVoter() {
    int groups = 12;
    Path file = root.resolve("backup");
    RaftHost<Long, Long, Sum> source = builder(9).build();
    try {
      get(source.start().then(source.found()));
      get(Flux.range(0, groups).flatMap(source::createGroup).then(backup(source, file)));
    } finally {
      get(source.kill());
    }
    start(1, 2, 3);

    for (long group = 0; group < groups; group++) {
      get(
          Mono.when(
              host(2).admin().restoreGroup(group, file).onErrorComplete(),
              host(1).createGroup(group).delaySubscription(Duration.ofMillis(group % 4))));
    }

    for (long group = 0; group < groups; group++) {
      awaitPlaced(group, 1, 2, 3);
    }
  }

  @Test
  @Tag("long")
  void aHostThatCrashedInARestoreJoinsTheGroupThatAnotherHostHasFounded() throws IOException {
    start(1, 2, 3);
    create(1, 1);
    add(1, 0, 5);
    get(host(3).stop());
    // Host 3 has stored a restored replica, and has crashed before the catalog recorded that.
    DataDirectory data = DataDirectory.open(directory(3), 1 << 20, 0);
    ByteString restored = StoredGroup.newBuilder().setReplaces(0).build().toByteString();
    data.log().group(0).writeIdentity(new Identity(host(3).id(), ClusterId.of(7), 1, restored));
    data.close(true);
    host(1).admin().addReplica(0, host(3).id()).onErrorComplete().subscribe();
    awaitPlacement(1, 0, placement -> !placement.isSettled());

    start(3);

    awaitPlaced(0, 1, 3);
    assertThat(read(3, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aRestoreThatACrashHasInterruptedDoesNotBringBackAGroupThatWasDeletedSince()
      throws IOException {
    start(1, 2, 3);
    get(host(3).stop());
    DataDirectory data = DataDirectory.open(directory(3), 1 << 20, 0);
    ByteString restored = StoredGroup.newBuilder().setReplaces(0).build().toByteString();
    data.log().group(0).writeIdentity(new Identity(host(3).id(), ClusterId.of(7), 1, restored));
    data.close(true);
    create(1, 1);
    get(host(1).admin().deleteGroup(0));

    start(3);

    await(
        () ->
            host(3).catalog().storedGroups().isEmpty()
                || host(1).catalog().placements().containsKey(0L));
    assertThat(host(1).catalog().placements()).isEmpty();
  }

  @Test
  @Tag("long")
  void aHostIsNotReadyUntilItHasRestoredAllGroups() {
    Path file = root.resolve("backup");
    start(1);
    create(1, 1);
    get(backup(host(1), file).then(host(1).stop()));
    ClusterFixture.restore(file, directory(2));
    boolean readyBeforeItsGroups = false;
    RaftHost<Long, Long, Sum> restored = builder(2).initialMembers(members(2)).build();
    try {
      restored.start().subscribe();
      while (restored.replica(0).isEmpty() && !Thread.currentThread().isInterrupted()) {
        readyBeforeItsGroups |= restored.isReady() && restored.replica(0).isEmpty();
      }
    } finally {
      get(restored.kill());
    }

    assertThat(readyBeforeItsGroups).isFalse();
  }

  @Test
  @Tag("long")
  void anyOfSixHostsBacksUpAllGroupsAndOneRestoreBringsThemBack() throws IOException {
    spread(10);
    get(host(1).createGroup(10, on(2)).flatMap(group -> group.propose(110L)));
    AtomicInteger streams = new AtomicInteger();
    tasks = (url, events) -> events.doOnSubscribe(subscription -> streams.incrementAndGet());
    Path file = root.resolve("backup");

    get(backup(host(6), file));
    assertThat(host(6).catalog().storedGroups()).isEmpty();
    assertThat(streams.get()).isLessThanOrEqualTo(5);
    // Each host serves two backups, and meanwhile its part of all others.
    get(
        Flux.range(0, 12)
            .flatMap(each -> admin(1 + each / 2).flatMap(admin -> download(admin, each)))
            .doOnNext(info -> assertThat(info.indexes()).hasSize(11))
            .then());
    assertThat(
            get(admin(6).flatMap(a -> a.backup(root.resolve("some"), Set.of(1L, 2L), n -> {})))
                .indexes())
        .containsOnlyKeys(1L, 2L);

    for (int id = 1; id <= 6; id++) {
      wipe(id);
    }
    ClusterFixture.restore(file, directory(1));
    launch(1, 2, 3, 4, 5, 6);
    awaitReady(1, 2, 3, 4, 5, 6);
    assertSums(host(6), 11);
    assertThat(host(6).catalog().omittedGroups()).isEmpty();
    assertThat(host(1).catalog().placements().get(9L).replicas()).isEqualTo(3);
    assertThat(host(1).catalog().placements().get(10L).replicas()).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aHostThatDiesWithinAGroupDoesNotFailTheBackup() {
    spread(10);
    AtomicReference<@Nullable PeerUrl> victim = new AtomicReference<>();
    tasks =
        (url, events) ->
            !victim.compareAndSet(null, url)
                ? events
                : events
                    .takeUntil(RaftHostBackupTest::hasChunk)
                    .concatWith(host(hostAt(url)).kill().then(Mono.error(new IOException("lost"))));
    Path file = root.resolve("backup");

    get(backup(host(6), file));

    assertThat(victim.get()).isNotNull();
    restored(7, file, host -> assertSums(host, 10));
  }

  @Test
  @Tag("long")
  void aGroupThatLeavesAllItsHostsMeanwhileIsBackedUp() {
    start(1, 2, 3);
    get(host(1).createGroup(0, on(1)).flatMap(group -> group.propose(100L)));
    tasks =
        (url, events) ->
            hostAt(url) == 1
                ? host(2)
                    .admin()
                    .moveReplica(0, host(1).id(), host(2).id())
                    .then(host(1).kill())
                    .thenMany(events)
                : events;
    Path file = root.resolve("backup");

    get(backup(host(3), file));

    restored(7, file, host -> assertSums(host, 1));
  }

  @Test
  @Tag("long")
  void aBackupNamesTheGroupsThatItCannotCaptureAndReplacesNoFile() throws IOException {
    start(1, 2, 3);
    for (int group = 0; group < 6; group++) {
      get(host(1).createGroup(group, on(1 + group % 3)));
    }
    Path file = Files.createDirectory(root.resolve("backups")).resolve("backup");
    get(backup(host(1), file));
    byte[] before = Files.readAllBytes(file);
    get(host(3).kill());
    awaitHealth(1, 5, GroupHealth.STOPPED);

    assertFails(backup(host(1), file)).hasMessageContaining("the groups [2, 5]");
    assertFails(host(1).admin().backup(file, Set.of(1L, 9L), bytes -> {}))
        .hasMessageStartingWith("group: 9");

    assertThat(file).hasBinaryContent(before);
    get(host(1).admin().backup(file, Set.of(1L), bytes -> {}));
    assertThat(BackupInfo.verify(file).indexes()).containsOnlyKeys(1L);
  }

  @Test
  @Tag("long")
  void omittedGroupsAreListedUntilTheyAreRestoredOrDeleted() {
    spread(5);
    Path all = root.resolve("all");
    Path some = root.resolve("some");
    get(
        backup(host(1), all)
            .then(host(1).admin().deleteGroup(4))
            .then(host(6).admin().backup(some, Set.of(0L), bytes -> {})));

    restored(
        7,
        some,
        host -> {
          get(host.createGroup(0));
          assertThat(host.catalog().omittedGroups()).containsExactly(1L, 2L, 3L);
          assertFails(host.createGroup(1)).hasMessageContaining("backup omits it");
          assertFails(host.createGroup(4)).hasMessageContaining("was deleted");
          assertFails(backup(host, all)).hasMessageContaining("to be restored: [1, 2, 3]");
          get(host.admin().deleteGroup(3).then(host.admin().backup(some, Set.of(0L), bytes -> {})));
        });
    restored(
        8,
        some,
        host -> {
          get(host.createGroup(0));
          assertThat(host.catalog().omittedGroups()).containsExactly(1L, 2L);
          assertThat(get(host.admin().restoreGroups(all))).containsExactly(1L, 2L);
          assertThat(get(host.admin().restoreGroups(all))).isEmpty();
          assertThat(host.catalog().omittedGroups()).isEmpty();
          assertSums(host, 3);
        });
  }

  @Test
  void omissionsThatDoNotFitInTheMemoryWaitForTheOthers() {
    start(1);
    create(8, 1);
    Path some = root.resolve("some");
    get(host(1).admin().backup(some, Set.of(0L), bytes -> {}));
    // The catalog of this other cluster admits one request at a time.
    settings = builder -> builder.memoryBytes(4096).initialMembers(members(2));
    launch(2);
    get(host(2).found());
    awaitReady(2);

    assertThat(get(host(2).admin().restoreGroups(some))).containsExactly(0L);

    assertThat(host(2).catalog().omittedGroups()).hasSize(7);
  }

  // An application could otherwise create it empty, and the next backup would succeed without it.
  @Test
  void aGroupThatARestoreHasNotReachedCountsAsOmitted() throws IOException {
    start(1);
    create(2, 1);
    Path all = root.resolve("all");
    get(backup(host(1), all));
    byte[] damaged = Files.readAllBytes(all);
    damaged[damaged.length - 1] ^= 1;
    Files.write(all, damaged);
    settings = builder -> builder.initialMembers(members(2));
    launch(2);
    get(host(2).found());
    awaitReady(2);

    assertFails(host(2).admin().restoreGroups(all)).hasMessageContaining("damaged");

    assertThat(host(2).catalog().omittedGroups()).isNotEmpty();
    assertFails(backup(host(2), all)).hasMessageContaining("to be restored");
  }

  /** Starts six hosts, and creates groups on the first five. Each sum is 100 plus the group. */
  private void spread(int groups) {
    start(1, 2, 3, 4, 5, 6);
    get(
        Flux.range(0, groups)
            .flatMap(
                id ->
                    host(1)
                        .createGroup(id, on(1 + id % 5, 1 + (id + 1) % 5, 1 + (id + 2) % 5))
                        .flatMap(group -> group.propose(100L + id)))
            .then());
  }

  private static void assertSums(RaftHost<Long, Long, Sum> host, int groups) {
    for (long group = 0; group < groups; group++) {
      long id = group;
      await(() -> host.catalog().placements().containsKey(id));
      assertThat(get(host.group(id).propose(1L))).isEqualTo(101 + id);
    }
    assertThat(host.catalog().placements()).hasSize(groups);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aGroupThatCannotStartDoesNotPreventTheRestoreOfTheOthers(boolean forcedMeanwhile)
      throws IOException {
    start(1);
    create(2, 1);
    add(1, 1, 5);
    Path file = root.resolve("backup");
    get(backup(host(1), file).then(host(1).stop()));
    machines =
        group -> {
          if (group == 1) {
            throw new IllegalStateException("this release does not know group 1");
          }
          return new Sum();
        };

    AtomicReference<ClusterId> cluster = new AtomicReference<>();
    restored(
        7,
        file,
        host -> {
          assertThat(get(host.group(0).propose(1L))).isEqualTo(1);
          cluster.set(host.admin().cluster());
        });
    if (forcedMeanwhile) {
      RaftFiles.forceNewCluster(directory(7), cluster.get());
    }

    assertThat(directory(7).resolve("raft.backup")).exists();
    machines = group -> new Sum();
    settings = builder -> builder.initialMembers(members(7));
    launch(7);
    assertThat(get(host(7).group(1).propose(1L))).isEqualTo(6);
    assertThat(get(host(7).group(0).propose(1L))).isEqualTo(2);
  }

  /** Restores a backup on a single host beside the others. */
  private void restored(int id, Path file, Consumer<RaftHost<Long, Long, Sum>> checks) {
    ClusterFixture.restore(file, directory(id));
    RaftHost<Long, Long, Sum> restored = builder(id).initialMembers(members(id)).build();
    try {
      get(restored.start());
      await(restored::isReady);
      checks.accept(restored);
    } finally {
      get(restored.kill());
    }
  }

  private Mono<RaftAdmin> admin(int host) {
    return RaftAdmin.connect(network, PeerUrls.of(url(host)), Duration.ofMinutes(1));
  }

  private Mono<BackupInfo> download(RaftAdmin admin, int number) {
    return admin.backup(root.resolve("download-" + number), Set.of(), bytes -> {});
  }

  private static int hostAt(PeerUrl url) {
    return Integer.parseInt(url.host().substring("host-".length()));
  }

  private static boolean hasChunk(ByteString response) {
    try {
      return AdminResponseEnvelope.parseFrom(response).getResponse().getEventsList().stream()
          .anyMatch(AdminEvent::hasChunk);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aClusterWithoutGroupsDoesNotReplaceABackup() throws IOException {
    start(1);
    create(1, 1);
    Path file = root.resolve("backup");
    get(backup(host(1), file).then(host(1).admin().deleteGroup(0)));

    assertFails(backup(host(1), file)).hasMessageStartingWith("groups: none");

    assertThat(BackupInfo.verify(file).indexes()).containsOnlyKeys(0L);
  }
}
