// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A subscriber that cancels, or that throws from {@code onSubscribe}, affects no other. */
class DriverSubscribersTest {

  private static final MemberId ID = MemberId.of(1);

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final MemoryStorage storage = new MemoryStorage();
  private final RaftDriver raft = RaftDriver.builder(ID, storage).scheduler(time).build();
  private final Mono<Void> save = raft.saveWith(storage::save);
  private final Mono<Void> apply = raft.applyBlocking(work -> {});

  // Reactor rethrows this kind of error, and does not cancel.
  private static void subscribeAndThrow(Publisher<?> publisher) {
    Flux<?> throwing =
        Flux.from(publisher)
            .doOnSubscribe(
                subscription -> {
                  throw new NoClassDefFoundError();
                });
    assertThatThrownBy(throwing::subscribe).isInstanceOf(NoClassDefFoundError.class);
  }

  private void campaign(MemberId... voters) {
    raft.bootstrap(List.of(voters)).subscribe();
    time.advanceTimeBy(Duration.ofSeconds(3));
  }

  @Test
  void theMessagesGoToTheNextSubscriber() {
    subscribeAndThrow(raft.messages());
    List<Message> messages = new ArrayList<>();
    Disposable next = raft.messages().subscribe(messages::add);
    CompletableFuture<?> stages = Mono.when(save, apply).toFuture();

    campaign(ID, MemberId.of(2));
    assertThat(messages).isNotEmpty();

    // It was the last subscriber, so the driver terminates.
    next.dispose();
    assertThat(stages).isCompleted();
  }

  @Test
  void eachStageRunsForTheNextSubscriber() {
    List<Checkpoint> taken = new ArrayList<>();
    Mono<Void> snapshots =
        raft.snapshotWith(commands -> true, at -> Mono.fromRunnable(() -> taken.add(at)));
    List.of(save, apply, snapshots).forEach(DriverSubscribersTest::subscribeAndThrow);

    CompletableFuture<?> stages = Mono.when(save, apply, snapshots).toFuture();
    campaign(ID);

    assertThat(stages).isNotDone();
    assertThat(taken).isNotEmpty();
  }

  @Test
  void theMemberRunsForTheNextSubscriber() {
    Mono<Void> run = raft.run(new MemoryTransport(), Mono.when(save, apply));
    subscribeAndThrow(run);

    CompletableFuture<?> running = run.toFuture();
    campaign(ID);

    assertThat(running).isNotDone();
    assertThat(raft.readIndex().toFuture()).isCompleted();
    assertThat(raft.close().toFuture()).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void aRunThatIsCancelledAtOnceClosesTheDriver() {
    raft.run(new MemoryTransport(), Mono.when(save, apply))
        .doOnSubscribe(subscription -> subscription.cancel())
        .subscribe();

    assertThat(raft.readIndex().toFuture()).isCompletedExceptionally();
  }

  @Test
  void theRemainingSubscribersOfAProposalGetItsResultInTheirOrder() {
    Mono.when(save, apply).subscribe();
    Mono<Void> proposal = raft.propose(VirtualCluster.DATA);
    List<Integer> completed = new ArrayList<>();
    List<Disposable> subscribers =
        IntStream.range(0, 6)
            .mapToObj(i -> proposal.doOnSuccess(done -> completed.add(i)).subscribe())
            .toList();
    List.of(3, 0, 5).forEach(i -> subscribers.get(i).dispose());

    campaign(ID);

    assertThat(completed).containsExactly(1, 2, 4);
  }
}
