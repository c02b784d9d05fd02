// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.TransportEvent;
import io.raftwire.TransportEvent.MemberRemoved;
import io.raftwire.TransportEvent.MessagesDropped;
import io.raftwire.TransportEvent.PeerActive;
import io.raftwire.TransportEvent.PeerInactive;
import io.raftwire.TransportEvent.PeerUnreachable;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.scheduler.Schedulers;

@Timeout(30)
class EventBusTest {

  private static final MemberId TWO = MemberId.of(2);
  private static final MemberId THREE = MemberId.of(3);
  private static final LinkFailure FAILURE =
      LinkFailure.of(PeerChannel.PIPELINE, "test", Reason.BROKEN, "broken");

  private final EventBus bus = new EventBus();
  private final Queue<TransportEvent> events = new ConcurrentLinkedQueue<>();

  private static MessagesDropped dropped(MemberId peer, DropReason reason, long messages) {
    return new MessagesDropped(peer, PeerChannel.PIPELINE, reason, messages, 10 * messages);
  }

  @Test
  void eachSubscriberSeesEveryEventInOrderAndCompletion() {
    Queue<TransportEvent> other = new ConcurrentLinkedQueue<>();
    CountDownLatch ended = new CountDownLatch(2);
    bus.events().subscribe(events::add, error -> {}, ended::countDown);
    bus.events().subscribe(other::add, error -> {}, ended::countDown);
    List<TransportEvent> published =
        List.of(
            new PeerActive(TWO, PeerChannel.MESSAGE),
            new PeerUnreachable(TWO, FAILURE),
            dropped(TWO, DropReason.FULL, 1),
            new PeerActive(THREE, PeerChannel.MESSAGE),
            new MemberRemoved(TWO, FAILURE));
    published.forEach(bus::publish);
    bus.complete();
    await().until(() -> ended.getCount() == 0);
    assertThat(events).containsExactlyElementsOf(published);
    assertThat(other).containsExactlyElementsOf(published);
    bus.events().subscribe(events::add, error -> {}, () -> events.clear());
    await().until(events::isEmpty);
  }

  @Test
  void eventsAreNotEmittedOnAnIoThread() {
    Queue<Thread> threads = new ConcurrentLinkedQueue<>();
    bus.events().subscribe(event -> threads.add(Thread.currentThread()));
    bus.publish(new PeerUnreachable(TWO, FAILURE));
    await().until(() -> !threads.isEmpty());
    assertThat(threads.remove()).isNotSameAs(Thread.currentThread());
  }

  /** The subscriber receives the latest event per kind and peer, and the sum of the drops. */
  @Test
  void eventsForASlowSubscriberAreMergedAndNotEvicted() {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch goOn = new CountDownLatch(1);
    bus.events()
        .publishOn(Schedulers.boundedElastic(), 1)
        .subscribe(
            event -> {
              begun.countDown();
              await().until(() -> goOn.getCount() == 0);
              events.add(event);
            });
    bus.publish(new PeerActive(TWO, PeerChannel.MSGAPP));
    await().until(() -> begun.getCount() == 0);
    // These may already be in flight.
    bus.publish(new PeerUnreachable(THREE, FAILURE));
    bus.publish(new PeerUnreachable(THREE, FAILURE));

    bus.publish(new MemberRemoved(TWO, FAILURE));
    for (int i = 0; i < 5_000; i++) {
      bus.publish(dropped(TWO, DropReason.FULL, 2));
      bus.publish(dropped(TWO, DropReason.REMOVED, 1));
      bus.publish(dropped(THREE, DropReason.FULL, 1));
      bus.publish(new PeerInactive(TWO, FAILURE));
      bus.publish(new PeerActive(TWO, PeerChannel.MESSAGE));
    }
    goOn.countDown();
    await().until(() -> events.contains(new PeerActive(TWO, PeerChannel.MESSAGE)));
    assertThat(events)
        .filteredOn(event -> !(event instanceof PeerUnreachable))
        .containsExactly(
            new PeerActive(TWO, PeerChannel.MSGAPP),
            new MemberRemoved(TWO, FAILURE),
            dropped(TWO, DropReason.FULL, 10_000),
            dropped(TWO, DropReason.REMOVED, 5_000),
            dropped(THREE, DropReason.FULL, 5_000),
            new PeerActive(TWO, PeerChannel.MESSAGE));
  }

  @RepeatedTest(100)
  @Tag("long")
  void eventsMayBePublishedConcurrently() {
    bus.events().subscribe(events::add);
    reactor.test.util.RaceTestUtils.race(
        () -> bus.publish(new PeerUnreachable(TWO, FAILURE)),
        () -> bus.publish(new PeerUnreachable(THREE, FAILURE)));
    await().until(() -> events.size() == 2);
  }
}
