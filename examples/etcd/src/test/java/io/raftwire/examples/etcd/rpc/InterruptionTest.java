// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;
import reactor.test.StepVerifier;

class InterruptionTest {

  @Test
  void anInterruptCannotOvertakeOnSubscribe() {
    Sinks.Empty<Void> interrupt = Sinks.empty();
    StepVerifier.create(
            Interruption.on(interrupt.asMono(), Flux.never())
                .doOnSubscribe(
                    subscription -> assertThat(interrupt.currentSubscriberCount()).isZero()))
        .then(() -> interrupt.tryEmitError(new ArithmeticException()))
        .expectError(ArithmeticException.class)
        .verify(Duration.ofSeconds(30));
  }
}
