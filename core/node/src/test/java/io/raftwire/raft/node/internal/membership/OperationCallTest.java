// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.Ticket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

class OperationCallTest {

  private static final PeerUrls TLS = PeerUrls.of("https://a:1");
  private static final PeerUrls PLAIN = PeerUrls.of("http://a:1");

  @Test
  void aResponseCannotRedirectFromTlsToPlainText() {
    assertThat(OperationCall.redirect(TLS, TLS, "http://a:1")).isNull();
    assertThat(OperationCall.redirect(TLS, TLS, "http://a:1,https://a:1")).isEqualTo(TLS);
  }

  @Test
  void plainTextIsFollowedWhereTheOperatorHasConfiguredIt() {
    assertThat(OperationCall.redirect(PLAIN, TLS, "http://a:1")).isEqualTo(PLAIN);
    assertThat(OperationCall.redirect(TLS, PLAIN, "http://a:1")).isEqualTo(PLAIN);
  }

  // A burst raises the lag from 10 to 2,000. The request timeout is 50 heartbeats.
  @ParameterizedTest
  @CsvSource({"10, true", "0, false"})
  void aLagThatFallsAfterABurstIsProgress(int fallPerHeartbeat, boolean completes) {
    TestReplica replica = new TestReplica();
    AtomicLong attempts = new AtomicLong();
    Supplier<ControlResponse> leader =
        () -> {
          long attempt = attempts.incrementAndGet();
          long lag = attempt < 3 ? 10 : 2000 - attempt * fallPerHeartbeat;
          return ControlResponse.newBuilder()
              .setClusterId(7)
              .setTicket(Ticket.newBuilder().setTerm(1))
              .setStatus(lag > 0 ? ControlResponse.Status.WAIT : ControlResponse.Status.DONE)
              .setCatchUp(attempt)
              .setLag(lag)
              .build();
        };
    CompletableFuture<ControlResponse> result =
        new OperationCall(
                replica.node,
                ClusterId.of(7),
                Operation.getDefaultInstance(),
                () -> PLAIN,
                (to, request) -> Mono.fromSupplier(leader))
            .run()
            .toFuture();

    for (int heartbeat = 0; heartbeat < 250; heartbeat++) {
      replica.advance(100);
      replica.timers.advanceTimeBy(Duration.ofMillis(100));
    }

    assertThat(result).isDone();
    assertThat(result.isCompletedExceptionally()).isNotEqualTo(completes);
  }
}
