// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private final History history = new History(loop, 2);

  @Test
  void acceptsAgreeingReplicasAndReplay() {
    History.Operation first = propose(false);
    History.Operation second = propose(true);
    for (String replica : List.of("a", "b", "a again")) {
      apply(replica, 0, 3, first);
      apply(replica, 3, 5, second);
      history.state(replica, 5, "state");
    }
    history.succeeded(second, result(5), 5);
    history.read("b", "lease", history.horizon(), 5);
    history.published("a", 3, 5, second.number);

    assertThat(loop.report().violations()).isEmpty();
  }

  @Test
  void findsDifferentCommandsAtAnIndex() {
    apply("a", 0, 3, propose(false));
    apply("b", 0, 3, propose(false));
    assertViolation("replicas disagree");
  }

  @Test
  void findsASkippedCommand() {
    apply("a", 0, 3, propose(false));
    apply("b", 0, 4, propose(false));
    assertViolation("replicas disagree");
  }

  @Test
  void findsAnIndexThatIsAppliedAgain() {
    History.Operation operation = propose(false);
    apply("a", 0, 3, operation);
    apply("a", 3, 3, operation);
    assertViolation("expected: a later position");
  }

  @Test
  void findsAPositionOfTheFormerCluster() {
    History former = new History(loop, 2);
    History.Operation lost = former.newOperation(false);
    former.proposed(lost);
    former.applying("former", 0, 5, 1, lost.number);
    history.inherit(former, 0);

    apply("a", 0, 3, propose(false));

    assertViolation("which the former cluster may reach");
  }

  @Test
  void findsDifferentResults() {
    apply("a", 0, 3, propose(false));
    history.applied("b", 3, result(4));
    assertViolation("apply is not deterministic");
  }

  @Test
  void findsDifferentStates() {
    history.state("a", 0, "x");
    history.state("b", 0, "y");
    assertViolation("apply is not deterministic");
  }

  @Test
  void findsADuplicate() {
    History.Operation operation = propose(false);
    apply("a", 0, 3, operation);
    apply("a", 3, 4, operation);
    assertViolation("applied twice");
  }

  @Test
  void allowsARepeatedRequestIdOnlyOutsideTheWindow() {
    History.Operation operation = propose(true);
    history.proposed(operation);
    history.proposed(operation);
    apply("a", 0, 1, operation);
    apply("a", 1, 2, propose(true));
    apply("a", 2, 3, propose(true));
    apply("a", 3, 4, operation);
    assertThat(loop.failed()).isFalse();

    apply("a", 4, 5, propose(true));
    apply("a", 5, 6, operation);
    assertViolation("applied twice");
  }

  @Test
  void findsACommandAppliedAfterItsDefiniteFailure() {
    History.Operation operation = propose(false);
    history.failedDefinitely(operation);
    apply("a", 0, 3, operation);
    assertViolation("definite failure");
  }

  @Test
  void findsADefiniteFailureOfAnAppliedCommand() {
    History.Operation operation = propose(false);
    apply("a", 0, 3, operation);
    history.failedDefinitely(operation);
    assertViolation("definite failure");
  }

  @Test
  void findsASuccessWithoutEffect() {
    history.succeeded(propose(false), result(3), 3);
    assertViolation("but apply returned []");
  }

  @Test
  void findsAStaleRead() {
    apply("a", 0, 3, propose(false));
    history.read("b", "lease", history.horizon(), 0);
    assertViolation("not linearizable");
  }

  @Test
  void findsALeaderThatIsReadyTooEarly() {
    apply("a", 0, 3, propose(false));
    history.readyToLead("b", 0, 2);
    assertViolation("ready to lead");
  }

  private History.Operation propose(boolean requestId) {
    History.Operation operation = history.newOperation(requestId);
    history.proposed(operation);
    return operation;
  }

  private void apply(String replica, long position, long index, History.Operation operation) {
    history.applying(replica, position, index, 1, operation.number);
    history.applied(replica, index, result(index));
  }

  private static History.Outcome result(long index) {
    return new History.Outcome(false, ByteString.copyFromUtf8("result " + index));
  }

  private void assertViolation(String message) {
    assertThat(loop.report().violations()).singleElement().asString().contains(message);
  }
}
