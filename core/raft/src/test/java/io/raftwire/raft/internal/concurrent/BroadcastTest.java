// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.test.StepVerifier;
import reactor.test.subscriber.TestSubscriber;

class BroadcastTest {

  private final Broadcast<Integer> broadcast = new Broadcast<>();

  @Test
  void aSubscriberGetsTheLatestValueAndTheLaterOnes() {
    broadcast.emit(1);
    broadcast.emit(2);

    StepVerifier.create(broadcast.flux())
        .expectNext(2)
        .then(() -> broadcast.emit(3))
        .expectNext(3)
        .then(() -> broadcast.close())
        .verifyComplete();
  }

  @Test
  void aSubscriberWithoutDemandSkipsToTheLatestValueBeforeTheClose() {
    StepVerifier.create(broadcast.flux(), 0)
        .then(() -> List.of(1, 2).forEach(broadcast::emit))
        .then(() -> broadcast.close())
        .thenRequest(1)
        .expectNext(2)
        .verifyComplete();
  }

  @Test
  void nothingChangesAfterTheFirstClose() {
    broadcast.emit(1);
    broadcast.close();
    broadcast.emit(2);
    broadcast.close();

    StepVerifier.create(broadcast.flux()).expectNext(1).verifyComplete();
  }

  @Test
  void subscribersAreSignalledInTheirOrderAndMayCancelOthers() {
    List<String> signals = new ArrayList<>();
    Disposable.Swap second = Disposables.swap();
    broadcast.flux().doOnNext(value -> second.dispose()).subscribe(value -> signals.add("a"));
    second.update(broadcast.flux().subscribe(value -> signals.add("b")));
    List.of("c", "d", "e").forEach(name -> broadcast.flux().subscribe(value -> signals.add(name)));

    broadcast.emit(1);

    assertThat(signals).containsExactly("a", "c", "d", "e");
  }

  @Test
  void aSubscriberThatHasCancelledIsReleased() {
    WeakReference<?> cancelled = subscribeAndCancel();

    await()
        .until(
            () -> {
              System.gc();
              return cancelled.refersTo(null);
            });
  }

  private WeakReference<?> subscribeAndCancel() {
    TestSubscriber<Integer> subscriber = broadcast.flux().subscribeWith(TestSubscriber.create());
    subscriber.cancel();
    return new WeakReference<>(subscriber);
  }

  @Test
  void aSubscriberThatThrowsFromOnSubscribeGetsNothing() {
    List<Integer> values = new ArrayList<>();
    assertThatThrownBy(
            () ->
                broadcast
                    .flux()
                    .doOnNext(values::add)
                    .doOnSubscribe(
                        subscription -> {
                          subscription.request(1);
                          throw new NoClassDefFoundError();
                        })
                    .subscribe())
        .isInstanceOf(NoClassDefFoundError.class);

    broadcast.emit(1);

    assertThat(values).isEmpty();
  }

  @Test
  void aSubscriberThatArrivesDuringEmissionsGetsThemInOrderUpToTheLast() {
    int last = 2_000;
    CompletableFuture<Void> emitting =
        CompletableFuture.runAsync(
            () -> {
              IntStream.rangeClosed(1, last).forEach(broadcast::emit);
              broadcast.close();
            });
    List<CompletableFuture<List<Integer>>> received =
        IntStream.range(0, 100).mapToObj(i -> broadcast.flux().collectList().toFuture()).toList();
    emitting.join();

    for (CompletableFuture<List<Integer>> each : received) {
      List<Integer> values = each.join();
      assertThat(values).isEqualTo(IntStream.rangeClosed(values.get(0), last).boxed().toList());
    }
  }
}
