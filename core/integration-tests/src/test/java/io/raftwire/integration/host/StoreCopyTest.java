// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** On a host, the snapshot of a durable state machine is a copy beside its store. */
@Tag("long")
class StoreCopyTest extends HostFixture {

  private static final int SNAPSHOT_COUNT = 20;

  private final AtomicInteger attempts = new AtomicInteger();

  @BeforeEach
  void useStores() {
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    settings = builder -> builder.snapshotCount(SNAPSHOT_COUNT).snapshotCatchUpEntries(0);
  }

  @Test
  void aRestartDeletesTheCopy() {
    start(1);
    create(1, 1);
    add(1, 0, 5);
    Path copy = get(node(1, 0).snapshot()).path();
    get(host(1).kill());
    assertThat(copy).exists();

    start(1);

    await(() -> Files.notExists(copy));
    assertThat(((Sum.Durable) sum(1, 0)).synced).as("the store is durable by then").isTrue();
    get(host(1).kill());
    start(1);
    assertThat(get(get(host(1).startGroup(0)).read(Sum::value))).isEqualTo(5);
  }

  @Test
  void anOperatorsSnapshotLeavesNoCopy() {
    start(1);
    create(1, 1);
    add(1, 0, 5);
    Path snapshots = get(node(1, 0).snapshot()).path().getParent().getParent();
    add(1, 0, 5);

    long index = get(host(1).admin().group(0).flatMap(RaftAdmin::snapshot));

    await(() -> Files.notExists(snapshots.resolve("%016x.snap".formatted(index))));
    assertThat(snapshots).isDirectoryContaining("glob:**/%016x.*".formatted(index));
  }

  @Test
  void theLogIsCompactedWhileEachCopyFails() {
    start(1, 2, 3);
    create(1, 1);
    add(1, 0, 1);
    get(node(1, 0).snapshot());
    failCopies();
    host(1).admin().addReplica(0, id(2)).onErrorComplete().subscribe();
    await(() -> attempts.get() > 0);
    int taken = count(Event.SNAPSHOT_TAKEN);

    for (int i = 0; i < 50 * SNAPSHOT_COUNT && count(Event.SNAPSHOT_TAKEN) < taken + 3; i++) {
      add(1, 0, 1);
    }

    await(() -> count(Event.SNAPSHOT_TAKEN) >= taken + 3);
    sum(1, 0).beforeWrite = () -> {};
    awaitPlaced(0, 1, 2);
  }

  private void failCopies() {
    sum(1, 0).beforeWrite =
        () -> {
          attempts.incrementAndGet();
          throw new IOException("No space left on device");
        };
  }
}
