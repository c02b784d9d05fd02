// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.LinkFailure;
import io.raftwire.MemberId;
import io.raftwire.PeerChannel;
import io.raftwire.TransportEvent;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;

/** A subscriber of events that throws counts as cancelled (Reactive Streams 2.13). */
class ThrowingEventSubscriberTest {

  private static final Duration WAIT = Duration.ofSeconds(15);
  private static final TransportEvent EVENT =
      new TransportEvent.PeerUnreachable(
          MemberId.of(2),
          LinkFailure.of(PeerChannel.PIPELINE, "post", LinkFailure.Reason.BROKEN, "gone"));

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void itGetsItsErrorAndTheOthersGetTheEvent(boolean inOnSubscribe) {
    EventBus bus = new EventBus();
    Flux<TransportEvent> failing =
        inOnSubscribe
            ? bus.events().doOnSubscribe(subscription -> fail())
            : bus.events().doOnNext(event -> fail());
    CompletableFuture<Throwable> first = new CompletableFuture<>();
    failing.subscribe(event -> {}, first::complete);
    CompletableFuture<TransportEvent> second = bus.events().next().toFuture();

    bus.publish(EVENT);

    assertThat(first).succeedsWithin(WAIT).isInstanceOf(NoClassDefFoundError.class);
    assertThat(second).succeedsWithin(WAIT).isEqualTo(EVENT);
  }

  // Reactor rethrows this kind of error.
  private static void fail() {
    throw new NoClassDefFoundError("a logger");
  }
}
