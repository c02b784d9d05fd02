// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.Positions;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** An operator skips a command at which the state machine fails. */
class SkipCommandTest extends ClusterFixture {

  /** Waits until a member has failed, and returns the position that its error advises to skip. */
  private long failedPosition(int id) {
    String message =
        get(
            node(id)
                .onTermination()
                .cast(String.class)
                .onErrorResume(e -> Mono.just(e.getMessage())));
    Matcher advice = Pattern.compile("skip-command (.*) --position (\\d+)").matcher(message);
    assertThat(advice.find()).as(message).isTrue();
    assertThat(advice.group(1)).isEqualTo(cluster.directory(id).toString());
    cluster.kill(id);
    return Long.parseLong(advice.group(2));
  }

  private void skip(int id, long position) throws IOException {
    RaftFiles.skipCommand(cluster.directory(id), 0, position);
  }

  /** Makes member 1 fail at a command with a request id, once its sum is 5. */
  private long overflow() {
    add(1, 5);
    assertFails(node(1).propose("big", Long.MAX_VALUE), Reason.NOT_RUNNING);
    return failedPosition(1);
  }

  @ParameterizedTest
  @EnumSource(Sum.Kind.class)
  @Tag("long")
  void aSkippedCommandIsRejectedAlsoForMembersThatLagOrJoin(Sum.Kind kept) throws IOException {
    kind = kept;
    startWithPriorities(1, 0, 0);
    add(1, 0);
    cluster.stop(3);
    long position = overflow();
    // Member 3 lacks the entry, and member 2 may not know that it is committed.
    assertThatThrownBy(() -> skip(3, position)).hasMessageContaining("has failed at no command");
    skip(1, position);
    cluster.restart(1);
    assertThat(failedPosition(2)).isEqualTo(position);
    cluster.restart(2);
    assertThat(failedPosition(2)).as("without a skip, it fails again").isEqualTo(position);
    skip(2, position);
    cluster.restart(2);

    assertThat(get(node(1).propose(1L).retryWhen(AFTER_PAUSE))).isEqualTo(6);
    long index = Positions.entryIndex(position);
    await(() -> RaftFiles.inspect(cluster.directory(1)).groups().get(0).firstIndex() > index);
    cluster.restart(3);
    int joined = cluster.join();
    for (int id : new int[] {1, 2, 3, joined}) {
      assertFails(node(id).propose("big", Long.MAX_VALUE))
          .isInstanceOf(CommandRejectedException.class)
          .hasMessageContaining("skipped the command at position " + position);
      assertThat(read(id)).isEqualTo(6);
    }
  }

  @Test
  void aMemberThatAloneHasSkippedACommandTerminates() throws IOException {
    startLedByOne(3);
    read(2);
    cluster.stateMachine(2).beforeApply =
        () -> {
          throw new IOException("only here");
        };
    add(1, 5);
    long position = failedPosition(2);

    skip(2, position);

    assertFails(cluster.create(2, builder -> {}).start().then(node(2).onTermination()))
        .hasMessageContaining(
            "has skipped the command at position " + position + ", unlike its leader");
    assertThat(read(3)).isEqualTo(5);
  }

  @Test
  void onlyTheCommandThatHasFailedCanBeSkipped() throws IOException {
    cluster.start(1);
    long covered = Positions.of(get(node(1).readIndex().then(node(1).snapshot())).index());
    long position = overflow();

    assertThatThrownBy(() -> skip(1, position - 1))
        .hasMessageContaining("(expected: " + position + ",");
    assertThatThrownBy(() -> skip(1, position + 1))
        .hasMessageContaining("(expected: " + position + ",");
    assertThatThrownBy(() -> skip(1, covered)).hasMessageContaining("where the snapshot");
    assertThatThrownBy(() -> RaftFiles.skipCommand(cluster.directory(1), 7, position))
        .hasMessageContaining("groups: [7]");
    skip(1, position);
    skip(1, position);
    cluster.restart(1);

    assertThat(add(1, 1)).isEqualTo(6);
    assertThatThrownBy(() -> skip(1, position)).as("while it runs").isInstanceOf(IOException.class);
    cluster.kill(1);
    cluster.restart(1);
    assertThat(read(1)).isEqualTo(6);
  }

  @Test
  void aCommandThatWasAppliedAfterItsFailureCannotBeSkipped() {
    cluster.start(1);
    cluster.stateMachine(1).beforeApply =
        () -> {
          throw new IOException("once");
        };
    assertFails(node(1).propose(5L), Reason.NOT_RUNNING);
    long position = failedPosition(1);
    cluster.restart(1);
    assertThat(read(1)).isEqualTo(5);
    cluster.kill(1);

    assertThatThrownBy(() -> skip(1, position)).hasMessageContaining("has failed at no command");
  }

  @Test
  void aStoreThatHasTheCommandRefusesTheSkip() throws IOException {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    add(1, 1);
    Sum.Durable store = (Sum.Durable) cluster.stateMachine(1);
    long position = store.position + Positions.PER_ENTRY;
    store.beforeApply =
        () -> {
          store.position = position;
          store.value = 3;
          store.sync();
          throw new IOException("after the commit");
        };
    assertFails(node(1).propose(2L), Reason.NOT_RUNNING);
    skip(1, failedPosition(1));

    assertThatThrownBy(() -> cluster.restart(1)).hasMessageContaining("its skip is withdrawn");
    cluster.kill(1);
    cluster.restart(1);
    assertThat(read(1)).isEqualTo(3);
  }
}
