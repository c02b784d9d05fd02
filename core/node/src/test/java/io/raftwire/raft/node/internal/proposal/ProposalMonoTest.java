// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call.EMPTY;
import static io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call.PENDING;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The test plays the Raft thread. The replica only lends its clock, its pools and its recorder. */
class ProposalMonoTest {

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica();
  private final List<Proposal> attempts = new ArrayList<>();
  private final List<Long> lookups = new ArrayList<>();
  private final Sinks.One<Object> found = Sinks.one();
  private final ProposalMono mono =
      new ProposalMono(
          replica.node().node,
          (proposal, command, receiver) -> {
            attempts.add(proposal);
            proposal.attach(new Request<>(receiver, Runnable::run, null, 0));
          },
          () -> new Proposal(ByteString.EMPTY, null, 0),
          ByteString.EMPTY,
          (command, deadline, unavailable) -> {
            lookups.add(deadline - replica.node().node.now());
            return found.asMono();
          },
          false);

  @Test
  void subscribersShareAnAttemptThatACancellationDoesNotEnd() {
    Call<Object> cancelled = replica.call(mono);
    cancelled.cancel();
    List<Call<Object>> calls = List.of(replica.call(mono), replica.call(mono));

    attempts.get(0).resolve("result", null);
    assertThat(calls).extracting(Call::outcome).containsExactly("result", PENDING);
    replica.run();

    assertThat(attempts).hasSize(1);
    assertThat(calls).extracting(Call::outcome).containsOnly("result");
    assertThat(cancelled.outcome()).isEqualTo(PENDING);
  }

  @Test
  void aSubscriberThatCancelsBeforeItsTurnGetsNoSignal() {
    replica.call(mono);
    Call<Object> second = replica.call(mono);
    attempts.get(0).resolve("result", null);

    second.cancel();
    replica.run();

    assertThat(second.values).isEmpty();
  }

  @Test
  void aSuccessIsRecordedOnceWithItsDuration() {
    Call<Object> first = replica.call(mono);
    replica.advance(Duration.ofMillis(30));
    attempts.get(0).resolve(null, null);

    assertThat(List.of(first, replica.call(mono))).extracting(Call::outcome).containsOnly(EMPTY);
    assertThat(replica.recorder.latest).containsEntry("succeeded", Duration.ofMillis(30));
  }

  @ParameterizedTest
  @CsvSource({"false, false, false", "true, false, true", "true, true, false"})
  void aRetryContinuesTheProposalOnlyWhileThatMayStillBeApplied(
      boolean sent, boolean skipped, boolean continues) {
    Call<Object> call = replica.call(mono);
    Proposal first = attempts.get(0);
    if (sent) {
      first.sent();
    }
    first.failAttempt(Reason.TIMEOUT, "late");
    if (skipped) {
      first.skip();
    }

    replica.call(mono);

    assertThat(((RequestException) call.error()).isIndeterminate()).isEqualTo(sent);
    assertThat(replica.recorder.latest).containsEntry("failed", Reason.TIMEOUT);
    assertThat(attempts.get(1).equals(first)).isEqualTo(continues);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLostResultIsLookedUpOnceWithinTheRequestTimeout(boolean available) {
    Call<Object> call = replica.call(mono);
    replica.advance(Duration.ofSeconds(2));
    attempts.get(0).lose();

    if (available) {
      found.tryEmitValue("result").orThrow();
    } else {
      found.tryEmitError(new IllegalStateException()).orThrow();
    }

    assertThat(List.of(call, replica.call(mono)))
        .extracting(Call::outcome)
        .containsOnly(available ? "result" : IllegalStateException.class);
    assertThat(lookups).containsExactly(Duration.ofSeconds(5).toNanos());
  }

  @Test
  void anErrorThatAnOperatorRethrowsIsSignalled() {
    Mono<Object> failing =
        mono.map(
            result -> {
              throw new LinkageError();
            });
    Call<Object> call = replica.call(failing);

    attempts.get(0).resolve("result", null);

    assertThat(call.outcome()).isEqualTo(LinkageError.class);
  }

  @Test
  void theApplicationsSubscribersAreNotSignalledOnTheApplyThread() {
    assertThat(mono.isDirect()).isFalse();
  }
}
