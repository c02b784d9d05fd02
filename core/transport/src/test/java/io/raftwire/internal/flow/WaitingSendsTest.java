// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.RaftBinding;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.UnknownPeerException;
import io.raftwire.internal.Turns;
import io.raftwire.raftpb.MessageType;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** The work for sends that wait grows with their number, and they keep their order. */
@Timeout(60)
class WaitingSendsTest {

  private static final int SENDS = 10_000;

  // The tasks that another thread would run.
  private final Queue<Runnable> later = new ArrayDeque<>();
  // A message is its number.
  private PeerSink<Integer> sink = sink(null);
  private final List<Integer> queued = new ArrayList<>();
  private IntPredicate fits = n -> false;
  private IntFunction<Object> lane = n -> "lane";
  private long calls;

  private PeerSink<Integer> sink(@Nullable ToLongFunction<Integer> group) {
    return new PeerSink<>(
        MemberId.of(2),
        Turns.counted(later::add),
        n -> n % 2 == 0 ? MessageType.MsgApp : MessageType.MsgProp,
        group);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, SENDS / 2})
  void sendsArriveInTheOrderOfTheirLane(int lanes) {
    lane = n -> n % lanes;
    List<CompletableFuture<Void>> sends = sendAll(SENDS);

    open(n -> true);

    assertThat(sends).allMatch(CompletableFuture::isDone);
    assertThat(queued).hasSize(SENDS);
    int[] last = new int[lanes];
    for (int n : queued) {
      assertThat(n).isGreaterThanOrEqualTo(last[n % lanes]);
      last[n % lanes] = n;
    }
    assertLinearWork();
  }

  @Test
  void sendsKeepTheirOrderWhileTheirLaneFillsAndChanges() {
    sendAll(SENDS);

    for (int round = 1; round <= SENDS / 10; round++) {
      int capacity = 10 * round;
      lane = n -> 4 * capacity / SENDS;
      open(n -> queued.size() < capacity);
    }

    assertThat(queued).hasSize(SENDS).isSorted();
    assertLinearWork();
  }

  @Test
  void theGroupsOfAHostShareALaneThatTakesOneMessageAtATime() {
    sink = sink(n -> n);
    sendAll(SENDS);

    for (int round = 1; round <= SENDS; round++) {
      int capacity = round;
      open(n -> queued.size() < capacity);
    }

    assertThat(queued).hasSize(SENDS);
    assertLinearWork();
  }

  @Test
  void aGroupThatStaysRefusedHoldsUpNoOther() {
    sink = sink(n -> n);
    sendAll(3);

    open(n -> n > 0);
    open(n -> n > 0);

    assertThat(queued).containsExactly(1, 2);
  }

  @Test
  void aGroupDoesNotWaitForAllSendsOfAnother() {
    sink = sink(n -> n < 100 ? 1 : 2);
    sendAll(101);

    open(n -> queued.size() < 4);

    assertThat(queued).containsExactly(0, 100, 1, 2);
  }

  @Test
  void aTypeThatGetsItsOwnLaneNoLongerWaitsForTheOthers() {
    sendAll(6);

    lane = n -> n % 2 == 0 ? "lane" : "another";
    open(n -> n % 2 == 1);

    assertThat(queued).containsExactly(1, 3, 5);
  }

  @Test
  void smallMessagesWaitForALargeOneOfAnotherTypeUntilItIsCancelled() {
    List<CompletableFuture<Void>> sends = sendAll(4);
    open(n -> n > 0);
    assertThat(queued).isEmpty();

    sends.get(0).cancel(false);

    assertThat(queued).containsExactly(1, 2, 3);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, SENDS / 2})
  void sendsAreCancelledInARandomOrder(int lanes) {
    lane = n -> n % lanes;
    List<CompletableFuture<Void>> sends = sendAll(SENDS);
    List<Integer> order = new ArrayList<>(IntStream.range(0, SENDS).boxed().toList());
    Collections.shuffle(order, new Random(1));

    order.subList(100, SENDS).forEach(n -> sends.get(n).cancel(false));
    open(n -> true);

    assertThat(queued).containsExactlyInAnyOrderElementsOf(order.subList(0, 100));
    assertLinearWork();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void sendsFailWhenThePeerIsRemovedOrTheTransportStops(boolean removed) {
    List<CompletableFuture<Void>> sends = sendAll(SENDS);
    if (removed) {
      sink.markRemoved();
    }

    sink.close();
    runLaterTasks();

    Class<?> expected = removed ? UnknownPeerException.class : TransportStoppedException.class;
    assertThat(sends)
        .allMatch(send -> send.handle((none, cause) -> expected.isInstance(cause)).getNow(false));
    assertLinearWork();
  }

  @Test
  void aSubscriberThatThrowsAtItsResultDelaysNoOtherSend() {
    send(0).subscribe();
    send(1)
        .doOnSuccess(
            none -> {
              throw new NoClassDefFoundError("a logger");
            })
        .subscribe();
    CompletableFuture<Void> last = send(2).toFuture();

    open(n -> true);

    assertThat(last).isCompleted();
    assertThat(queued).containsExactly(0, 1, 2);
  }

  @Test
  void snapshotsThatWaitAreNotCopied() {
    List<CompletableFuture<Void>> transfers =
        subscribeWithoutCopies(sink.unlessClosed(Mono.never()));

    sink.close();

    assertThat(transfers).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void publishersOfABindingAreNotCopied() {
    RaftBinding binding = RaftBinding.bind(message -> Mono.empty(), new MemoryTransport());
    List<CompletableFuture<Void>> sends = subscribeWithoutCopies(binding.send(Mono.never()));

    binding.dispose();

    assertThat(sends).allMatch(send -> send.isDone() && !send.isCompletedExceptionally());
  }

  // A copy of the list for each subscriber would take at least 20 kB on average.
  private static List<CompletableFuture<Void>> subscribeWithoutCopies(Mono<Void> waiting) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    List<CompletableFuture<Void>> all =
        IntStream.range(0, SENDS).mapToObj(n -> waiting.toFuture()).toList();
    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / SENDS).isLessThan(5_000);
    return all;
  }

  private List<CompletableFuture<Void>> sendAll(int sends) {
    return IntStream.range(0, sends).mapToObj(n -> send(n).toFuture()).toList();
  }

  private Mono<Void> send(int message) {
    return sink.send(
        Mono.just(message),
        n -> {
          calls++;
          return fits.test(n) && queued.add(n) ? SendOutcome.QUEUED : SendOutcome.FULL;
        },
        n -> {
          calls++;
          return lane.apply(n);
        });
  }

  private void open(IntPredicate fitting) {
    fits = fitting;
    sink.signal();
    runLaterTasks();
  }

  private void runLaterTasks() {
    while (!later.isEmpty()) {
      later.remove().run();
    }
  }

  private void assertLinearWork() {
    assertThat(calls / SENDS).as("calls for each send").isLessThan(30);
  }
}
