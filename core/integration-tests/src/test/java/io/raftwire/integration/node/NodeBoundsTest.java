// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.raft.node.internal.runtime.SystemEnvironment;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** A node with a snapshot writer that hangs, a member that takes no snapshot, or a slow disk. */
class NodeBoundsTest extends ClusterFixture {

  private final Semaphore writerGate = new Semaphore(0);

  @AfterEach
  void releaseWriters() {
    writerGate.release(100);
  }

  private void startWriter(Sum.Hook hook) throws InterruptedException {
    CountDownLatch writing = new CountDownLatch(1);
    cluster.stateMachine(1).beforeWrite =
        () -> {
          writing.countDown();
          hook.run();
        };
    node(1).snapshot().onErrorComplete().subscribe();
    writing.await();
  }

  @Test
  void terminationInterruptsASnapshotWriterAndThenClosesTheStore() throws InterruptedException {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    add(1, 5);
    startWriter(gate::await);
    Sum.Durable store = (Sum.Durable) cluster.stateMachine(1);

    cluster.kill(1);

    await(() -> store.closed);
  }

  @Test
  @Tag("long")
  void stopAbandonsAHungWriterWhichCannotHarmTheNextNode() throws Exception {
    cluster.start(1);
    add(1, 5);
    CompletableFuture<Thread> late = new CompletableFuture<>();
    startWriter(
        () -> {
          late.complete(Thread.currentThread());
          writerGate.acquireUninterruptibly();
        });

    cluster.stop(1);

    cluster.restart(1);
    add(1, 1);
    Path snapshot = get(node(1).snapshot()).path();
    writerGate.release();
    late.join().join();
    assertThat(Files.readString(snapshot)).startsWith("6 ");
    cluster.stop(1);
    cluster.restart(1);
    assertThat(read(1)).isEqualTo(6);
  }

  @Test
  @Tag("long")
  void aStoreStaysOpenAndLockedUntilItsHungWriterReturns() throws InterruptedException {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    add(1, 5);
    startWriter(writerGate::acquireUninterruptibly);
    Sum.Durable store = (Sum.Durable) cluster.stateMachine(1);

    cluster.stop(1);

    assertThat(store.closed).isFalse();
    assertFails(cluster.create(1, builder -> {}).start()).hasMessageContaining("in use");
    writerGate.release();
    await(
        () -> get(cluster.create(1, builder -> {}).start().thenReturn(true).onErrorReturn(false)));
    assertThat(store.closed).isTrue();
    assertThat(read(1)).isEqualTo(5);
  }

  @Test
  void aSingleNodeKeepsItsApplyThreadWhileOthersExit() throws InterruptedException {
    SystemEnvironment environment = new SystemEnvironment("1", Duration.ofMillis(1));
    cluster.configure((id, builder) -> builder.environment(environment)).start(1);
    Thread apply = get(node(1).read(sum -> Thread.currentThread()));

    for (int i = 0; i < 20; i++) {
      get(Mono.fromCallable(Thread::currentThread).subscribeOn(environment.scheduler(Pool.IO)))
          .join();
    }

    Thread later = get(node(1).read(sum -> Thread.currentThread()));
    assertThat(later).isSameAs(apply);
    cluster.stop(1);
    apply.join();
  }

  @Test
  @Tag("long")
  void anAppendThatIsDroppedForLackOfMemoryIsRecorded() {
    TestEnvironment follower = new TestEnvironment(id(3), System::nanoTime);
    startWithoutElections(1, 0, 0);
    get(cluster.create(3, builder -> builder.environment(follower).memoryBytes(256 << 10)).start());
    add(3, 1);
    get(follower.hang(Pool.LOG, gate));

    padding = 30_000;
    await(() -> add(1, 0) == 1 && count(3, Event.APPEND_DROPPED) > 0);

    gate.countDown();
    assertThat(add(3, 1)).isEqualTo(2);
  }
}
