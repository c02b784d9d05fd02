// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.concurrent.Request;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProposalTest {

  private final Proposal proposal = new Proposal(ByteString.EMPTY, null, 0);
  private final List<String> events = new ArrayList<>();

  private Request<Object> attempt() {
    Request.Receiver<Object> receiver =
        new Request.Receiver<>() {
          @Override
          public void done(@Nullable Object result, @Nullable Throwable failure) {
            events.add(String.valueOf(result));
          }

          @Override
          public void committed() {
            events.add("committed");
          }

          @Override
          public void applied() {
            events.add("applied");
          }
        };
    return new Request<>(receiver, Runnable::run, null, 0);
  }

  @Test
  void aLaterAttemptGetsTheSameResultAtOnce() {
    assertThat(proposal.attach(attempt())).isTrue();
    proposal.sent();
    proposal.committed();
    proposal.applied("result", null);

    assertThat(proposal.attach(attempt())).isFalse();
    assertThat(events).containsExactly("committed", "applied", "result", "result");
  }

  @ParameterizedTest
  @CsvSource({"false, false, false", "true, false, true", "true, true, false"})
  void aRefusalIsIndeterminateWhileAnEarlierAttemptMayTakeEffect(
      boolean sent, boolean skipped, boolean indeterminate) {
    if (sent) {
      proposal.sent();
    }
    if (skipped) {
      proposal.skip();
    }

    assertThat(proposal.isSkipped()).isEqualTo(skipped);
    assertThat(proposal.explain(new RequestException(Reason.OVERLOADED, false, "full", null)))
        .isInstanceOfSatisfying(
            RequestException.class, e -> assertThat(e.isIndeterminate()).isEqualTo(indeterminate));
  }

  // A retry would otherwise apply the command again, under a new number.
  @Test
  void anAppliedCommandNeverCountsAsSkipped() {
    proposal.sent();
    proposal.applied("result", null);
    proposal.skip();

    assertThat(proposal.isSkipped()).isFalse();
  }

  // The Raft thread takes that lock, so a codec that hangs would stop all groups of its worker.
  @Test
  void aReceiverRunsWithoutTheLockOfTheProposal() {
    List<Boolean> locked = new ArrayList<>();
    Request.Receiver<Object> receiver = (result, failure) -> locked.add(Thread.holdsLock(proposal));

    proposal.attach(new Request<>(receiver, Runnable::run, null, 0));
    proposal.applied("result", null);
    proposal.attach(new Request<>(receiver, Runnable::run, null, 0));

    assertThat(locked).containsExactly(false, false);
  }
}
