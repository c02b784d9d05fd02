// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.Applied;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FeedCheckerTest {

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private final History history = new History(loop, 2);
  private final List<String> violations = new ArrayList<>();
  private final FeedChecker checker = new FeedChecker(history, 1, violations::add);
  private final Instant time = Instant.ofEpochMilli(loop.millis());
  private long position;

  private final Applied<ByteString, @Nullable Void> first = command(1000, false);
  private final Applied<ByteString, @Nullable Void> rejected = command(1999, true);
  private final Applied<ByteString, @Nullable Void> second = command(2000, false);
  private final Applied<ByteString, @Nullable Void> deadline = deadline(4000);

  @Test
  void acceptsEachEffectOnceAndInOrder() {
    checker.emitted(first);
    checker.emitted(second);
    assertThat(checker.hasReached(history.horizon())).isFalse();
    checker.emitted(deadline);

    assertThat(checker.hasReached(history.horizon())).isTrue();
    assertThat(violations).isEmpty();
  }

  @Test
  void findsAPlantedGap() {
    checker.emitted(first);
    checker.emitted(deadline);
    assertViolation("has a gap: it emitted position 4000 (expected: 2000)");
  }

  @Test
  void findsAGapAtTheStart() {
    checker.emitted(second);
    assertViolation("has a gap");
  }

  @Test
  void findsAPlantedDuplicate() {
    checker.emitted(first);
    checker.emitted(second);
    checker.emitted(second);
    assertViolation("has a duplicate: it emitted position 2000");
  }

  @Test
  void findsARejectedCommand() {
    checker.emitted(first);
    checker.emitted(rejected);
    assertViolation("position 1999, at which nothing has taken effect");
  }

  @Test
  void findsAnotherCommandTermOrTime() {
    for (Applied<ByteString, @Nullable Void> wrong :
        List.of(
            applied(1000, 1, time, second.command()),
            applied(1000, 1, time, Optional.empty()),
            applied(1000, 2, time, first.command()),
            applied(1000, 1, time.plusMillis(1), first.command()))) {
      new FeedChecker(history, 1, violations::add).emitted(wrong);
    }

    assertThat(violations).hasSize(4).allMatch(text -> text.contains("expected: " + first));
  }

  @Test
  void aFailureMustNameAPositionUpToTheNextEffect() {
    checker.emitted(first);
    checker.compacted(1001);
    checker.compacted(2000);
    assertThat(violations).isEmpty();

    checker.compacted(1000);
    checker.compacted(2001);
    assertThat(violations).hasSize(2).allMatch(text -> text.contains("its subscriber needs 1001"));
  }

  @Test
  void findsALossThatNoSnapshotExplains() {
    history.saved(1000);
    checker.requireSaved(1001);
    checker.requireSaved(2001);
    assertViolation("no snapshot or store has even position 2000");
  }

  private Applied<ByteString, @Nullable Void> command(long at, boolean isRejected) {
    History.Operation operation = history.newOperation(false);
    history.proposed(operation);
    ByteString bytes = ByteString.copyFromUtf8("command " + operation.number);
    apply(at, operation.number, isRejected);
    history.command(at, bytes);
    return applied(at, 1, time, Optional.of(bytes));
  }

  private Applied<ByteString, @Nullable Void> deadline(long at) {
    apply(at, History.DEADLINE, false);
    return applied(at, 1, time, Optional.empty());
  }

  private void apply(long at, long number, boolean isRejected) {
    history.applying("a", position, at, 1, number);
    history.timed("a", at, time, () -> 0);
    history.applied("a", at, new History.Outcome(isRejected, ByteString.EMPTY));
    position = at;
  }

  @SuppressWarnings("NullAway") // It does not read the type argument of a constructor call.
  private static Applied<ByteString, @Nullable Void> applied(
      long at, long term, Instant time, Optional<ByteString> command) {
    return new Applied<ByteString, @Nullable Void>(at, term, time, 0, command, null);
  }

  private void assertViolation(String message) {
    assertThat(violations).singleElement().asString().contains(message);
  }
}
