// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.examples.ledger.Command.Open;
import io.raftwire.examples.ledger.Command.PayInterest;
import io.raftwire.examples.ledger.Command.Transfer;
import io.raftwire.json.Json;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.StateMachine.Context;
import io.raftwire.raft.node.StateMachine.SnapshotWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A state machine is a plain object, so its rules can be tested without a node. */
class LedgerTest {

  private static final Map<String, Long> INITIAL =
      Map.of("alice", 1_000_000L, "bank", -1_000_000L, "bob", 0L);

  private final Ledger ledger = new Ledger();
  private long index;

  @TempDir private Path directory;

  @BeforeEach
  void open() throws Exception {
    assertThat(ledger.open(directory)).isZero();
    apply(new Open("alice"));
    apply(new Open("bob"));
    apply(new Transfer("bank", "alice", 1_000_000));
  }

  @AfterEach
  void close() throws Exception {
    ledger.close();
  }

  @Test
  void rejectionsChangeNothing() {
    assertRejected(new Transfer("alice", "bob", 1_000_001), "insufficient funds");
    assertRejected(new Transfer("bank", "bob", Command.MAX_AMOUNT), "insufficient funds");
    assertRejected(new Transfer("alice", "carol", 1), "unknown account: carol");
    assertRejected(new Transfer("carol", "alice", 1), "unknown account: carol");
    assertThat(ledger.balances()).isEqualTo(INITIAL);
  }

  @Test
  void interestIsPaidOncePerPeriod() {
    apply(new PayInterest(120));
    assertRejected(new PayInterest(120), "already paid");
    assertRejected(new PayInterest(60), "already paid");
    assertThat(ledger.balances())
        .isEqualTo(Map.of("alice", 1_000_100L, "bank", -1_000_100L, "bob", 0L));
  }

  @Test
  void aLeaderWhoseClockIsAheadDoesNotPreventLaterInterest() {
    assertRejected(new PayInterest(86_400), "has not begun");
    assertThat(apply(new PayInterest(120)).balance()).isEqualTo(-1_000_100);
  }

  @Test
  void interestCannotExceedTheBanksLimit() {
    apply(new Transfer("bank", "bob", Command.MAX_AMOUNT - 1_000_000));
    assertRejected(new PayInterest(60), "insufficient funds");
  }

  @Test
  void aCrashKeepsWhatWasSyncedAndItsIndex() throws Exception {
    ledger.sync();
    apply(new Transfer("alice", "bob", 5));
    ledger.close();

    assertThat(ledger.open(directory)).isEqualTo(3);
    assertThat(ledger.balances()).isEqualTo(INITIAL);
  }

  @Test
  void aSnapshotIsUnaffectedByLaterCommandsAndReplacesEverything() throws Exception {
    SnapshotWriter writer = ledger.snapshot();
    apply(new Open("carol"));
    apply(new PayInterest(60));
    ledger.sync();
    Path snapshot = directory.resolve("snapshot");
    writer.write(snapshot);
    writer.close();
    assertThat(snapshot).hasContent("3 0\nalice 1000000\nbank -1000000\nbob 0\n");

    ledger.restore(snapshot);
    ledger.sync();
    ledger.close();
    assertThat(ledger.open(directory)).isEqualTo(3);
    assertThat(ledger.balances()).isEqualTo(INITIAL);
    assertThat(apply(new PayInterest(60)).balance()).isEqualTo(-1_000_100);
  }

  @Test
  void theFormatOfTheLogIsStable() throws Exception {
    assertThat(Json.command(Command.class).encode(new Transfer("a", "b", 5)).toStringUtf8())
        .isEqualTo("{\"amount\":5,\"from\":\"a\",\"to\":\"b\",\"type\":\"Transfer\"}");
  }

  private Receipt apply(Command command) {
    return ledger.apply(command, new Context(++index, 1, Instant.ofEpochSecond(120), true));
  }

  private void assertRejected(Command command, String message) {
    assertThatThrownBy(() -> apply(command))
        .isInstanceOf(CommandRejectedException.class)
        .hasMessageContaining(message);
  }

  // A killed process may not have fsynced its last commit. A checkpoint fsyncs both files.
  @Test
  void checkpointsTheCommitsOfAKilledProcess(@TempDir Path killed) throws Exception {
    ledger.sync();
    Files.copy(directory.resolve("ledger.db"), killed.resolve("ledger.db"));
    Path wal = Files.copy(directory.resolve("ledger.db-wal"), killed.resolve("ledger.db-wal"));

    Ledger next = new Ledger();
    try {
      assertThat(next.open(killed)).isEqualTo(index);
      assertThat(wal).isEmptyFile();
    } finally {
      next.close();
    }
  }
}
