// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import static io.raftwire.raft.node.ClusterFixture.assertFails;
import static io.raftwire.raft.node.ClusterFixture.await;
import static io.raftwire.raft.node.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raft.node.admin.RaftFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Backups of a host's groups. */
class RaftHostBackupTest extends HostFixture {

  @Test
  @Tag("long")
  void aDeletedGroupIsRestoredOnOneHostAndSpreadsToTheOthers() throws IOException {
    machines = group -> Sum.of(group == 1 ? Sum.Kind.DURABLE : Sum.Kind.MEMORY);
    start(1, 2, 3);
    create(3, 1, 2);
    for (long group = 0; group < 3; group++) {
      get(node(1, group).propose("first", 10 + group));
    }
    Path all = root.resolve("all");
    Path some = root.resolve("some");
    get(host(2).backup(all));
    get(host(1).backup(some, Set.of(2L)));
    assertThat(BackupInfo.verify(all).indexes().keySet()).containsExactly(0L, 1L, 2L);
    assertThat(BackupInfo.verify(some).indexes().keySet()).containsExactly(2L);
    assertFails(host(3).restoreGroup(1, all)).hasMessageContaining("never created, or was deleted");

    for (long group = 0; group < 3; group++) {
      add(1, group, 1000);
      get(host(1).deleteGroup(group));
    }
    assertFails(host(3).restoreGroup(1, some)).hasMessageContaining("group 1 among");
    assertThat(host(3).storedGroups()).isEmpty();
    for (int group = 0; group < 3; group++) {
      get(host(1 + group).restoreGroup(group, all));
      awaitPlaced(group, 1, 2, 3);
      assertThat(add(3, group, 100)).isEqualTo(110 + group);
      assertThat(get(node(2, group).propose("first", 10L + group))).isEqualTo(10 + group);
    }

    Files.delete(all);
    get(host(2).stop());
    start(2);
    assertThat(read(2, 1)).isEqualTo(111);

    get(host(1).stopGroup(1));
    assertFails(host(1).backup(all)).hasMessageContaining("group: 1");
    assertThat(all).doesNotExist();
  }

  @Test
  @Tag("long")
  void aRestoreThatLosesToACreationLeavesNoMissingVoter() {
    int groups = 12;
    Path file = root.resolve("backup");
    RaftHost<Long, Long, Sum> source = builder(9).build();
    try {
      get(source.start().then(source.found()));
      get(Flux.range(0, groups).flatMap(source::createGroup).then(source.backup(file)));
    } finally {
      get(source.kill());
    }
    start(1, 2, 3);

    for (long group = 0; group < groups; group++) {
      get(
          Mono.when(
              host(2).restoreGroup(group, file).onErrorComplete(),
              host(1).createGroup(group).delaySubscription(Duration.ofMillis(group % 4))));
    }

    for (long group = 0; group < groups; group++) {
      awaitPlaced(group, 1, 2, 3);
    }
  }

  @Test
  @Tag("long")
  void anArchiveWithAnEmptyReplicaDoesNotReplaceABackup() throws IOException {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    add(1, 0, 5);
    Path good = root.resolve("good");
    get(host(1).backup(good));
    wipe(3);
    get(host(2).stopGroup(0));
    start(3);
    await(() -> host(3).replica(0).isPresent());
    get(host(3).stop());

    assertThatThrownBy(() -> RaftFiles.backup(directory(3), good))
        .hasMessageContaining("groups [0]");

    assertThat(BackupInfo.verify(good).indexes()).containsOnlyKeys(0L);
    assertThat(RaftFiles.backup(directory(3), root.resolve("other")).indexes())
        .containsEntry(0L, 0L);
  }

  @Test
  @Tag("long")
  void aHostIsNotReadyUntilItHasRestoredAllGroups() {
    Path file = root.resolve("backup");
    start(1);
    create(1, 1);
    get(host(1).backup(file).then(host(1).stop()));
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
  void aGroupThatABackupOmitsIsNotCreatedEmptyAfterTheRestore() {
    start(1, 2);
    get(host(1).createGroup(0, Set.of(host(1).id())));
    get(host(2).createGroup(1, Set.of(host(2).id())));
    add(2, 1, 5);
    Path first = root.resolve("first");
    Path second = root.resolve("second");
    get(host(1).backup(first).then(host(2).backup(second)));

    // The second round shows that the restored cluster's own backup omits the group too.
    for (int id = 3; id <= 4; id++) {
      ClusterFixture.restore(first, directory(id));
      RaftHost<Long, Long, Sum> restored = builder(id).initialMembers(members(id)).build();
      try {
        get(restored.start().then(restored.createGroup(0)));
        assertFails(restored.createGroup(1)).hasMessageContaining("backup omits it");
        get(restored.backup(first));
        Long sum = get(restored.restoreGroup(1, second).flatMap(node -> node.propose(1L)));
        assertThat(sum).isEqualTo(6);
      } finally {
        get(restored.kill());
      }
    }
  }

  @Test
  void aHostWithoutGroupsDoesNotReplaceABackup() throws IOException {
    start(1, 2);
    create(1, 1);
    Path file = root.resolve("backup");
    get(host(1).backup(file));

    assertFails(host(2).backup(file)).hasMessageStartingWith("groups: none");

    assertThat(BackupInfo.verify(file).indexes()).containsOnlyKeys(0L);
  }
}
