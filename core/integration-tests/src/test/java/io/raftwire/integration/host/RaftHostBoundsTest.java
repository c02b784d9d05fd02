// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.PeerUrl;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.AdminRequestEnvelope;
import io.raftwire.raft.node.internal.proto.AdminResponseEnvelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a host keeps after calls that lead nowhere, and after snapshots that hang or fail. */
class RaftHostBoundsTest extends HostFixture {

  @Test
  void aReplicaWhoseStopHangsCountsAsStopped() {
    start(1, 2, 3);
    create(1, 1, 2, 3);
    awaitHealth(1, 0, GroupHealth.HEALTHY);
    Sum hanging = sum(3, 0);
    hanging.beforeApply = gate::await;
    long calls = hanging.applyCalls;
    node(1, 0).propose(1L).onErrorComplete().subscribe();
    await(() -> hanging.applyCalls > calls);

    node(3, 0).stop().onErrorComplete().subscribe();

    awaitHealth(1, 0, GroupHealth.AT_RISK);
  }

  @Test
  @Tag("long")
  void callsWithUnknownGroupsKeepNoMemory() {
    start(1);
    long before = usedHeap();

    get(
        Flux.range(0, 50_000)
            .flatMap(
                group ->
                    Mono.when(
                        host(1).startGroup(group).onErrorComplete(),
                        host(1).stopGroup(group),
                        Mono.justOrEmpty(host(1).replica(group))))
            .then());

    // A record per group would take over 20 MiB.
    assertThat(usedHeap() - before).isLessThan(8 << 20);
  }

  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }

  @Test
  @Tag("long")
  void hungWritersLeaveTheRemainingPermitsToOtherGroups() {
    settings = builder -> builder.maxConcurrentSnapshots(3);
    start(1);
    create(3, 1);
    CountDownLatch writing = new CountDownLatch(2);
    for (int group = 0; group < 2; group++) {
      sum(1, group).beforeWrite =
          () -> {
            writing.countDown();
            gate.await();
          };
    }
    CompletableFuture<Void> hung =
        Mono.when(node(1, 0).snapshot(), node(1, 1).snapshot()).toFuture();
    await(() -> writing.getCount() == 0);

    get(node(1, 2).snapshot());

    assertThat(hung).isNotDone();
    gate.countDown();
    hung.join();
  }

  @Test
  @Tag("long")
  void hundredsOfBlockedStateMachinesDoNotStopAnother() {
    start(1);
    create(301, 1);
    CountDownLatch blocked = new CountDownLatch(300);
    for (int group = 0; group < 300; group++) {
      sum(1, group).beforeApply =
          () -> {
            blocked.countDown();
            gate.await();
          };
      node(1, group).propose(1L).onErrorComplete().subscribe();
    }
    await(() -> blocked.getCount() == 0);

    assertThat(add(1, 300, 5)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aGroupStartsAgainOnlyAfterItsStoreWasClosed() throws InterruptedException {
    machines = group -> Sum.of(Sum.Kind.DURABLE);
    start(1);
    create(1, 1);
    add(1, 0, 5);
    Semaphore writerGate = new Semaphore(0);
    CountDownLatch writing = new CountDownLatch(1);
    sum(1, 0).beforeWrite =
        () -> {
          writing.countDown();
          writerGate.acquireUninterruptibly();
        };
    node(1, 0).snapshot().onErrorComplete().subscribe();
    writing.await();

    get(host(1).stopGroup(0));

    assertFails(host(1).startGroup(0)).hasMessageContaining("still open");
    writerGate.release();
    await(() -> get(host(1).startGroup(0).thenReturn(true).onErrorReturn(false)));
    assertThat(read(1, 0)).isEqualTo(5);
  }

  @Test
  @Tag("long")
  void aGroupThatStopsRefusesTheSnapshotThatItIsSaving() throws IOException {
    settings = LONG_TIMEOUTS.andThen(builder -> builder.snapshotCatchUpEntries(0));
    start(1, 2, 3);
    create(1, 1, 2, 3);
    moveLeaders(1);
    get(host(3).kill());
    add(1, 0, 5);
    get(node(1, 0).snapshot());
    CompletableFuture<Boolean> saving = new CompletableFuture<>();
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    AtomicBoolean cancelled = new AtomicBoolean();
    Flux<ByteBuf> stalled =
        Flux.<ByteBuf>never()
            .doOnRequest(count -> saving.complete(true))
            .doOnCancel(() -> cancelled.set(true));
    snapshots =
        real ->
            (host, snapshot, body) ->
                real.receive(host, snapshot, stalled).doOnError(failure::complete);
    start(3);
    saving.join();

    get(host(3).stopGroup(0));

    assertThat(cancelled).isTrue();
    assertThat(failure.join()).isInstanceOf(IllegalArgumentException.class);
    // A stopped group changes no file, so its next start deletes what it had received.
    get(Mono.when(host(1).kill(), host(2).kill()));
    get(host(3).startGroup(0));
    try (Stream<Path> files = Files.walk(directory(3))) {
      assertThat(files).noneMatch(file -> file.toString().endsWith(".tmp"));
    }
  }

  @Test
  void aHostThatStopsEndsItsAdminTasksWhileItCanStillRespond() throws IOException {
    start(1);
    create(1, 1);
    CompletableFuture<Boolean> applying = new CompletableFuture<>();
    sum(1, 0).beforeApply =
        () -> {
          applying.complete(true);
          gate.await();
        };
    node(1, 0).propose(1L).onErrorComplete().subscribe();
    applying.join();
    AdminRequest.Builder backup =
        AdminRequest.newBuilder()
            .setKind(AdminRequest.Kind.BACKUP)
            .setResponder(1)
            .setGroup(0)
            .addSelected(0)
            .setClusterId(host(1).catalog().placements().get(0L).cluster().value());
    ByteString request =
        AdminRequestEnvelope.newBuilder().setRequest(backup).build().toByteString();

    ByteString last =
        get(
            network
                .request(PeerUrl.parse(url(1)), request)
                .doOnNext(event -> host(1).stop().onErrorComplete().subscribe())
                .last());

    assertThat(AdminResponseEnvelope.parseFrom(last).getResponse().getError())
        .isEqualTo("the member is stopping");
  }

  @Test
  @Tag("long")
  void failingTransfersBackOff() {
    settings = LONG_TIMEOUTS.andThen(builder -> builder.snapshotCatchUpEntries(0));
    start(1, 2, 3);
    create(1, 1, 2, 3);
    moveLeaders(1);
    get(host(3).kill());
    add(1, 0, 5);
    get(node(1, 0).snapshot());
    List<Long> attempts = new CopyOnWriteArrayList<>();
    snapshots =
        real ->
            (host, snapshot, body) -> {
              attempts.add(System.nanoTime());
              return attempts.size() <= 5
                  ? Mono.error(new IOException("no space"))
                  : real.receive(host, snapshot, body);
            };

    start(3);

    assertThat(read(3, 0)).isEqualTo(5);
    for (int failures = 1; failures <= 5; failures++) {
      assertThat(Duration.ofNanos(attempts.get(failures) - attempts.get(failures - 1)))
          .isGreaterThanOrEqualTo(Duration.ofMillis(20L << failures));
    }
  }
}
