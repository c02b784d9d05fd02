// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.admin.Inspection;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.node.internal.startup.LocalIdentity;
import io.raftwire.raft.storage.internal.directory.DataDirectory;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.wal.GroupLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A restored or forced cluster of nodes uses no position of the former one. */
class IndexJumpTest extends ClusterFixture {

  private static final int LOST_COMMANDS = 10;

  enum Founding {
    RESTORE,
    FORCE,
    FORCE_COPY
  }

  @TempDir Path root;

  private long position(int id) {
    return get(node(id).read(sum -> sum.position));
  }

  private void startOn(Path directory) {
    get(cluster.create(1, builder -> builder.directory(directory)).start());
  }

  private static Inspection.StoredReplica stored(Path directory) throws IOException {
    return RaftFiles.verify(directory).groups().get(0);
  }

  @ParameterizedTest
  @CsvSource({
    "RESTORE, MEMORY",
    "RESTORE, DURABLE",
    "FORCE, MEMORY",
    "FORCE, DURABLE",
    "FORCE_COPY, EAGER"
  })
  @Tag("long")
  void theNewClusterStartsBeyondTheLostCommands(Founding founding, Sum.Kind machines)
      throws IOException {
    kind = machines;
    cluster.start(1);
    get(node(1).propose("first", 5L));
    long kept = position(1);
    Path next = survivingData(founding);
    addOneByOne(1, LOST_COMMANDS);
    long lost = position(1);

    startOn(next);

    assertThat(position(1)).isEqualTo(kept);
    long start = get(node(1).readWithPosition(Sum::value)).position();
    assertThat(add(1, 2)).isEqualTo(7);
    assertThat(position(1)).isGreaterThan(lost + Positions.of(1L << 31)).isLessThan(1L << 53);
    addOneByOne(1, 2 * LOST_COMMANDS);
    long last = position(1);
    assertGone(1, kept, lost);
    int joined = cluster.join();
    assertGone(joined, kept, lost);
    assertThat(get(node(joined).propose("first", 5L))).isEqualTo(5);
    cluster.kill(1);
    assertThat(stored(next).firstIndex()).isGreaterThan(Positions.entryIndex(lost));
    startOn(next);
    for (int id : new int[] {1, joined}) {
      assertThat(read(id)).isEqualTo(7 + 2 * LOST_COMMANDS);
      assertThat(position(id)).isEqualTo(last);
    }
    cluster.stop(joined);
    cluster.restart(joined);
    assertGone(1, kept, lost);
    assertGone(joined, kept, lost);
    assertThat(get(node(1).applied(start + 1).next()).command()).contains(2L);
  }

  private void assertGone(int id, long... positions) {
    for (long position : positions) {
      assertFails(node(id).applied(position + 1).next())
          .isInstanceOfSatisfying(
              CompactedException.class,
              gone -> assertThat(gone.position()).isEqualTo(position + 1));
    }
  }

  /** Returns a directory that founds a cluster with the present state of member 1. */
  private Path survivingData(Founding founding) throws IOException {
    Path next = root.resolve("next");
    if (founding == Founding.RESTORE) {
      get(node(1).backup(root.resolve("backup")));
      return restore(root.resolve("backup"), next);
    }
    if (founding == Founding.FORCE) {
      cluster.kill(1);
      copyDirectory(cluster.directory(1), next);
      force(next);
    } else {
      cluster.stop(1);
      forceCopy(cluster.directory(1), next);
    }
    cluster.restart(1);
    return next;
  }

  @Test
  void twoRestoresOfOneBackupDoNotOverlap() {
    cluster.start(1);
    add(1, 5);
    Path backup = root.resolve("backup");
    get(node(1).backup(backup));

    long one = firstPosition(backup, "one");
    long other = firstPosition(backup, "other");

    // This fails by chance once in a billion runs.
    assertThat(Math.abs(one - other)).isGreaterThan(Positions.of(50));
    assertGone(1, one);
  }

  @Test
  void aBackupOfARestoredClusterJumpsAgain() {
    cluster.start(1);
    Path backup = root.resolve("backup");
    get(node(1).propose(5L).then(node(1).backup(backup)));
    long first = firstPosition(backup, "one");
    get(node(1).backup(backup));
    addOneByOne(1, LOST_COMMANDS);
    long lost = position(1);

    assertThat(firstPosition(backup, "other")).isGreaterThan(lost).isGreaterThan(first);
    assertThat(read(1)).isEqualTo(7);
  }

  @Test
  void aRestoreThatAnEarlierReleaseHasBegunIsCompleted() throws IOException {
    cluster.start(1);
    Path backup = root.resolve("backup");
    get(node(1).propose(5L).then(node(1).backup(backup)));
    Path directory = restore(backup, root.resolve("next"));
    startOn(directory);
    cluster.kill(1);
    // That release stored the backup's own index, and then crashed with an empty log.
    DataDirectory data = DataDirectory.open(directory, 1 << 20, 0);
    GroupLog log = data.log().group(0);
    Identity now = Objects.requireNonNull(log.identity());
    StoredGroup begun =
        LocalIdentity.stored(now).toBuilder().setBackupIndex(stored(backup).lastIndex()).build();
    log.clear(new Identity(now.member(), now.cluster(), now.directoryId(), begun.toByteString()));
    data.close(true);
    Files.copy(backup, directory.resolve(DataDirectory.BACKUP));

    startOn(directory);

    assertThat(add(1, 1)).isEqualTo(6);
  }

  private long firstPosition(Path backup, String directory) {
    startOn(restore(backup, root.resolve(directory)));
    add(1, 1);
    return position(1);
  }

  @Test
  void aForceAppliesALogOfManyPages() {
    padding = 100 << 10;
    cluster.start(1);
    addOneByOne(1, 10);
    long kept = position(1);
    cluster.kill(1);
    force(cluster.directory(1));

    cluster.restart(1);

    assertThat(cluster.stateMachine(1).applyCalls).isEqualTo(10);
    assertThat(position(1)).isEqualTo(kept);
    assertThat(add(1, 1)).isEqualTo(11);
  }

  @ParameterizedTest
  @EnumSource(Sum.Kind.class)
  @Tag("long")
  void aCommandThatFailsDuringAForceCanBeSkipped(Sum.Kind machines) throws IOException {
    kind = machines;
    cluster.start(1);
    add(1, 5);
    assertFails(node(1).propose("big", Long.MAX_VALUE), Reason.NOT_RUNNING);
    get(node(1).onTermination().onErrorComplete());
    cluster.kill(1);
    Path directory = cluster.directory(1);
    force(directory);

    String failure = assertFails(cluster.create(1, builder -> {}).start()).actual().getMessage();
    Matcher advice = Pattern.compile("skip-command .* --position (\\d+)").matcher(failure);
    assertThat(advice.find()).as(failure).isTrue();
    cluster.kill(1);
    RaftFiles.skipCommand(directory, 0, Long.parseLong(advice.group(1)));
    cluster.restart(1);

    for (int id : new int[] {1, cluster.join()}) {
      assertFails(node(id).propose("big", Long.MAX_VALUE))
          .isInstanceOf(CommandRejectedException.class)
          .hasMessageContaining("skipped the command at position " + advice.group(1));
      assertThat(read(id)).isEqualTo(5);
    }
  }

  @Test
  void theNextStartRepeatsAForceWhoseSnapshotHasFailed() throws IOException {
    RaftNode<Long, Long, Sum> forced = forcedAtFive();
    cluster.stateMachine(1).beforeWrite =
        () -> {
          throw new IOException("no space");
        };

    assertFails(forced.start()).hasMessageContainingAll("no space", "next start tries again");

    assertForceIsRepeated();
  }

  @Test
  void theNextStartRepeatsAForceThatWasStopped() throws Exception {
    RaftNode<Long, Long, Sum> forced = forcedAtFive();
    CountDownLatch writing = new CountDownLatch(1);
    cluster.stateMachine(1).beforeWrite =
        () -> {
          writing.countDown();
          gate.await();
        };
    CompletableFuture<Void> start = forced.start().toFuture();
    await(() -> writing.getCount() == 0);

    get(forced.stop());

    assertThat(start).failsWithin(WAIT);
    assertForceIsRepeated();
  }

  private RaftNode<Long, Long, Sum> forcedAtFive() {
    cluster.start(1);
    add(1, 5);
    cluster.kill(1);
    force(cluster.directory(1));
    return cluster.create(1, builder -> {});
  }

  private void assertForceIsRepeated() throws IOException {
    cluster.kill(1);
    assertThat(RaftFiles.verify(cluster.directory(1)).forcePending()).isTrue();
    cluster.restart(1);
    assertThat(add(1, 1)).isEqualTo(6);
    assertThat(position(1)).isGreaterThan(Positions.of(1L << 32));
  }
}
