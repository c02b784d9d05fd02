// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.WAIT;
import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.node.Positions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A restored or forced group uses no position of its former cluster. */
@Tag("long")
class RaftHostJumpTest extends HostFixture {

  private static final int LOST_COMMANDS = 10;

  private long kept;
  private long lost;

  private long position(int host) {
    return get(node(host, 0).read(sum -> sum.position));
  }

  private void startAtFive(Sum.Kind kind, int... ids) {
    machines = group -> Sum.of(kind);
    start(ids);
    create(1, ids);
    get(node(1, 0).propose("first", 5L));
    kept = position(1);
  }

  private void addCommandsToLose(int host) {
    for (int i = 0; i < LOST_COMMANDS; i++) {
      add(host, 0, 1);
    }
    lost = position(host);
  }

  private void assertJumped(int host) {
    get(host(host).startGroup(0));
    assertThat(position(host)).isEqualTo(kept);
    assertThat(get(node(host, 0).propose("first", 5L))).isEqualTo(5);
    assertThat(add(host, 0, 2)).isEqualTo(7);
    assertThat(position(host)).isGreaterThan(lost + Positions.of(1L << 31));
    for (int i = 0; i < 2 * LOST_COMMANDS; i++) {
      add(host, 0, 1);
    }
    for (long former : new long[] {kept, lost}) {
      assertFails(host(host).group(0).applied(former + 1).next())
          .isInstanceOf(CompactedException.class);
    }
  }

  private void forceDirectory() throws IOException {
    get(host(1).kill());
    ClusterId ended = RaftFiles.inspect(directory(1)).membership().orElseThrow().cluster();
    RaftFiles.forceNewCluster(directory(1), ended);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DURABLE"})
  void aForcedGroup(Sum.Kind kind) {
    startAtFive(kind, 1, 2, 3);
    get(host(1).stopGroup(0));
    addCommandsToLose(2);
    CompletableFuture<?> next = host(2).group(0).applied(lost + 1).next().toFuture();
    get(host(2).stopGroup(0).then(host(3).stopGroup(0)));

    get(host(1).admin().forceGroup(0, host(1).catalog().placements().get(0L).cluster()));

    awaitPlaced(0, 1, 2, 3);
    assertJumped(2);
    assertThat(next)
        .failsWithin(WAIT)
        .withThrowableThat()
        .withCauseInstanceOf(CompactedException.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DURABLE"})
  void aRestoredGroup(Sum.Kind kind) {
    startAtFive(kind, 1, 2);
    Path file = root.resolve("backup");
    get(backup(host(1), file));
    addCommandsToLose(1);

    get(host(1).admin().deleteGroup(0).then(host(1).admin().restoreGroup(0, file)));

    awaitPlaced(0, 1, 2);
    assertJumped(2);
  }

  @Test
  void aForcedHost() throws IOException {
    startAtFive(Sum.Kind.MEMORY, 1, 2, 3);
    get(host(1).stopGroup(0));
    addCommandsToLose(2);
    wipe(2);
    wipe(3);
    forceDirectory();

    start(1);

    awaitReady(1);
    assertJumped(1);
  }

  @Test
  void aRestoredHost() throws IOException {
    startAtFive(Sum.Kind.DURABLE, 1);
    Path file = root.resolve("backup");
    get(backup(host(1), file));
    addCommandsToLose(1);
    wipe(1);
    RaftFiles.restore(file, directory(1));

    start(1);

    awaitReady(1);
    assertJumped(1);
  }

  @Test
  void aCommandThatFailsDuringAForceStopsOnlyItsGroup() throws IOException {
    start(1);
    create(2, 1);
    add(1, 0, 5);
    add(1, 1, 8);
    kept = position(1);
    add(1, 0, 1);
    long poison = position(1);
    forceDirectory();
    machines = group -> group == 0 ? failingAtFive() : new Sum();

    start(1);

    await(() -> host(1).replica(1).isPresent());
    assertThat(add(1, 1, 1)).isEqualTo(9);
    assertFails(host(1).startGroup(0)).hasMessageContaining("--group 0 --position " + poison);
    get(host(1).stop());
    RaftFiles.skipCommand(directory(1), 0, poison);
    start(1);
    get(host(1).startGroup(0));
    assertThat(position(1)).isEqualTo(kept);
  }

  private static Sum failingAtFive() {
    Sum sum = new Sum();
    sum.beforeApply =
        () -> {
          if (sum.value == 5) {
            throw new IOException("a bug of the new release");
          }
        };
    return sum;
  }
}
