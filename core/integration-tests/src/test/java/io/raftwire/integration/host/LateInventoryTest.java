// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raft.node.internal.runtime.PeerMessages;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** An inventory takes longer than a checkpoint, and a snapshot takes longer than both. */
@Tag("long")
class LateInventoryTest extends HostFixture {

  private static final int SNAPSHOT_COUNT = 5;
  private static final int MAX_SNAPSHOTS = 5;

  private final AtomicInteger delayed = new AtomicInteger();

  @Test
  void checkpointsDoNotKeepATransferFromStarting() {
    frames =
        inbound ->
            inbound.flatMap(
                frame -> Flux.fromIterable(frame.messages()).flatMap(one -> deliver(frame, one)));
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    settings = builder -> builder.snapshotCount(SNAPSHOT_COUNT).snapshotCatchUpEntries(0);
    start(1, 2, 3);
    create(1, 1);
    int taken = count(NodeRecorder.Event.SNAPSHOT_TAKEN);
    while (count(NodeRecorder.Event.SNAPSHOT_TAKEN) < taken + 5) {
      add(1, 0, 1);
    }
    AtomicInteger written = new AtomicInteger();
    sum(1, 0).beforeWrite =
        () -> {
          // The next checkpoint is due as soon as this snapshot is complete.
          for (int i = 0; i < SNAPSHOT_COUNT; i++) {
            add(1, 0, 1);
          }
          await(() -> delayed.get() == 0);
          written.incrementAndGet();
        };

    CompletableFuture<Void> added = host(1).admin().addReplica(0, id(2)).toFuture();

    await(() -> added.isDone() || written.get() > MAX_SNAPSHOTS);
    assertThat(written).hasValueBetween(1, MAX_SNAPSHOTS);
    added.join();
  }

  private Mono<Frame> deliver(Frame frame, GroupMessage message) {
    Mono<Frame> single = Mono.just(new Frame(frame.host(), List.of(message)));
    if (!PeerMessages.notice(message.message()).hasInventory()) {
      return single;
    }
    delayed.incrementAndGet();
    return single.delayElement(Duration.ofMillis(100)).doFinally(end -> delayed.decrementAndGet());
  }
}
