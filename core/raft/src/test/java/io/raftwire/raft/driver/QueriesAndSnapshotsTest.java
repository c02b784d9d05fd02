// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.MemoryStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;
import reactor.test.scheduler.VirtualTimeScheduler;

/** What runs between two calls of the apply stage. Each command moves a unit, which takes 10 ms. */
@Timeout(60)
class QueriesAndSnapshotsTest {

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final MemoryStorage storage = new MemoryStorage();
  private final RaftDriver raft =
      RaftDriver.builder(MemberId.of(1), storage).scheduler(time).build();
  private final List<String> captured = new ArrayList<>();
  private Function<Checkpoint, Mono<Void>> write = at -> storage.createSnapshot(at, DATA);
  private CompletableFuture<Void> running;
  private long left;
  private long right;

  @BeforeEach
  void start() {
    running =
        Mono.when(
                raft.saveWith(storage::save),
                raft.applyWith(
                    work -> Flux.fromIterable(work.commands()).concatMap(entry -> move()).then()),
                raft.snapshotWith(commands -> commands >= 3, this::snapshot))
            .toFuture();
    raft.bootstrap(List.of(MemberId.of(1))).block();
    time.advanceTimeBy(Duration.ofSeconds(2));
  }

  private Mono<?> move() {
    left--;
    return Mono.delay(Duration.ofMillis(10), time).doOnNext(tick -> right++);
  }

  private Mono<Void> snapshot(Checkpoint at) {
    captured.add(left + " " + right);
    return write.apply(at);
  }

  private void propose(int commands) {
    for (int i = 0; i < commands; i++) {
      raft.propose(DATA).block();
      time.advanceTimeBy(Duration.ofMillis(10));
    }
  }

  @Test
  void aQuerySeesOnlyWholeCommandsAndIsNotStarvedByThem() {
    List<CompletableFuture<long[]>> reads = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      reads.add(raft.query(() -> new long[] {left, right}).toFuture());
      raft.propose(DATA).block();
      time.advanceTimeBy(Duration.ofMillis(7));
    }
    assertThat(reads.subList(0, 30)).allMatch(CompletableFuture::isDone);
    time.advanceTimeBy(Duration.ofSeconds(1));
    for (int i = 0; i < reads.size(); i++) {
      long[] seen = reads.get(i).getNow(null);
      assertThat(seen[1]).isEqualTo(-seen[0]).isGreaterThanOrEqualTo(i);
    }
  }

  @Test
  void theErrorOfAQueryAffectsOnlyItsCaller() {
    StepVerifier.create(
            raft.query(
                () -> {
                  throw new NoClassDefFoundError("of the query");
                }))
        .verifyError(NoClassDefFoundError.class);
    StepVerifier.create(raft.query(() -> null)).verifyComplete();
    assertThat(running).isNotDone();
  }

  @Test
  void aSnapshotIsCapturedBetweenTwoCallsWheneverOneIsDue() {
    propose(7);
    assertThat(captured).containsExactly("-3 3", "-6 6");
    assertThat(storage.snapshot().orElseThrow().getMetadata().getIndex()).isEqualTo(9);
  }

  @Test
  void aSlowSnapshotDelaysNeitherTheCommandsNorOverlapsTheNext() {
    Sinks.Empty<Void> written = Sinks.empty();
    write = at -> written.asMono();
    propose(20);
    assertThat(right).isEqualTo(20);
    assertThat(captured).hasSize(1);
    raft.stop().block();
    assertThat(running).isNotDone();
    written.tryEmitEmpty();
    assertThat(running).isCompleted();
  }

  @Test
  void aSnapshotThatFailsIsLoggedAndTakenAgainWhenItIsDue() {
    write = at -> Mono.error(new IOException("no space"));
    propose(8);
    assertThat(captured).hasSize(2);
    assertThat(log.warnings).hasSize(2).containsOnly("1: a snapshot has failed, keeping the log");
    assertThat(running).isNotDone();
  }

  @Test
  void aCaptureThatThrowsTerminatesTheDriver() {
    write =
        at -> {
          throw new IllegalStateException("a bug");
        };
    propose(3);
    assertThatThrownBy(() -> running.getNow(null)).hasRootCauseMessage("a bug");
  }
}
