// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SkipsTest {

  private final NodeContext node = new TestReplica().node;
  @TempDir Path directory;
  private Skips skips;

  @BeforeEach
  void restart() throws IOException {
    skips = new Skips(SnapshotDirectory.open(directory));
  }

  @Test
  void aFailureOutlastsARestartAndSkipsNothingByItself() throws IOException {
    skips.failed(node, 2000, 3);
    restart();

    assertThat(skips.failedPosition()).isEqualTo(2000);
    assertThat(skips.contains(2000)).isFalse();
    assertThat(skips.lastPosition()).isZero();
  }

  @ParameterizedTest(name = "position {0}, term {1}")
  @CsvSource({
    "2000, 3, true",
    "5000, 4, true",
    "2000, 4, false",
    "1999, 3, false",
    "5001, 4, false"
  })
  void aSkipCoversOnlyThePositionAndTheTermOfTheFailure(long position, long term, boolean skipped)
      throws IOException {
    skip(2000, 3);
    skip(5000, 4);
    assertThat(skips.contains(position, term)).isEqualTo(skipped);

    restart();

    assertThat(skips.contains(position, term)).isEqualTo(skipped);
    assertThat(skips.lastPosition()).isEqualTo(5000);
    assertThat(skips.failedPosition()).isZero();
  }

  @Test
  void withdrawingASkipLeavesTheOthers() throws IOException {
    skip(2000, 3);
    skip(5000, 3);

    skips.withdraw(5000);
    restart();

    assertThat(skips.contains(2000)).isTrue();
    assertThat(skips.contains(5000)).isFalse();
    assertThat(skips.lastPosition()).isEqualTo(2000);
  }

  @ParameterizedTest(name = "position {0}")
  @CsvSource({"1999, 2000", "2000, 0", "2001, 0"})
  void aFailureIsForgottenOnceTheStateMachineHasPassedIt(long passed, long failed)
      throws IOException {
    skips.failed(node, 2000, 3);

    skips.passed(passed);
    restart();

    assertThat(skips.failedPosition()).isEqualTo(failed);
  }

  @Test
  void nothingIsWrittenWithoutAFailure() throws IOException {
    skips.passed(1000);

    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void theRemedyNamesTheGroupOnlyOnAHost() {
    assertThat(skips.failed(node, 2000, 3)).endsWith("unused --group 0 --position 2000\"");
    assertThat(skips.failed(NodeContexts.withClock(() -> 0), 2000, 3))
        .endsWith("unused --position 2000\"");
  }

  @Test
  void aFailureIsRecordedDespiteAnInterruptThatTheStateMachineHasLeft() {
    Thread.currentThread().interrupt();

    skips.failed(node, 2000, 3);

    assertThat(Thread.interrupted()).isFalse();
    assertThat(skips.failedPosition()).isEqualTo(2000);
  }

  @Test
  void noSkipIsOfferedForAFailureThatCannotBeRecorded() throws IOException {
    skips = new Skips(SnapshotDirectory.readOnly(directory));

    assertThat(skips.failed(node, 2000, 3))
        .contains("not be recorded")
        .doesNotContain("--position");
    assertThat(skips.failedPosition()).isZero();
  }

  private void skip(long position, long term) throws IOException {
    skips.failed(node, position, term);
    skips.skipFailed();
  }
}
