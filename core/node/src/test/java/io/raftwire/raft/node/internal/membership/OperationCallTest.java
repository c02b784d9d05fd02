// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.ClusterId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.ControlResponse.Status;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.proto.Ticket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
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
              .setStatus(lag > 0 ? Status.WAIT : Status.DONE)
              .setCatchUp(attempt)
              .setLag(lag)
              .build();
        };

    CompletableFuture<ControlResponse> result =
        run(replica, Operation.getDefaultInstance(), leader, 250);

    assertThat(result).isDone();
    assertThat(result.isCompletedExceptionally()).isNotEqualTo(completes);
  }

  // Each step takes four seconds, and the request timeout is five.
  @ParameterizedTest
  @CsvSource({"1, 16, true", "1, 1000, false", "5, 48, true"})
  void stepsAreProgressUnlessThereAreMoreThanTheOperationCanNeed(
      int members, int steps, boolean completes) {
    TestReplica replica = new TestReplica();
    AtomicLong attempts = new AtomicLong();
    Supplier<ControlResponse> leader =
        () -> {
          long attempt = attempts.incrementAndGet();
          Status status = attempt % 40 == 0 ? Status.PROPOSED : Status.WAIT;
          return ControlResponse.newBuilder()
              .setClusterId(7)
              .setTicket(Ticket.newBuilder().setTerm(1).setConfigIndex(attempt / 40))
              .setStatus(attempt > 40L * steps ? Status.DONE : status)
              .build();
        };
    Operation.Builder operation = Operation.newBuilder();
    IntStream.rangeClosed(1, members).forEach(operation::addRemove);

    CompletableFuture<ControlResponse> result = run(replica, operation.build(), leader, 2000);

    assertThat(result).isDone();
    if (completes) {
      assertThat(result).isCompleted();
    } else {
      assertThatThrownBy(result::join).hasMessageContaining("undoes");
    }
  }

  private static CompletableFuture<ControlResponse> run(
      TestReplica replica, Operation operation, Supplier<ControlResponse> leader, int heartbeats) {
    CompletableFuture<ControlResponse> result =
        new OperationCall(
                replica.node,
                ClusterId.of(7),
                operation,
                () -> PLAIN,
                (to, request) -> Mono.fromSupplier(leader))
            .run()
            .toFuture();
    for (int heartbeat = 0; heartbeat < heartbeats; heartbeat++) {
      replica.advance(100);
      replica.timers.advanceTimeBy(Duration.ofMillis(100));
    }
    return result;
  }
}
