// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.ledger.Command.Open;
import io.raftwire.examples.ledger.Command.PayInterest;
import io.raftwire.examples.ledger.Command.Transfer;
import io.raftwire.json.Json;
import io.raftwire.simulation.Simulation;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the ledger under crashes and network faults. Try {@code -Dseed=1000 -Druns=100}. */
class LedgerSimulationTest {

  private static final List<String> ACCOUNTS = List.of(Ledger.BANK, "alice", "bob", "carol");

  @Test
  @Tag("long")
  void replicasAgreeAndConserveMoney() {
    Simulation.of(Ledger::new, Json.command(Command.class), Json.command(Receipt.class))
        .withCommands(LedgerSimulationTest::command)
        .withState(LedgerSimulationTest::checkedBalances)
        .run(Long.getLong("seed", 1), Integer.getInteger("runs", 3))
        .assertNoViolations();
  }

  private static Command command(RandomGenerator random) {
    int from = random.nextInt(ACCOUNTS.size());
    int to = (from + random.nextInt(1, ACCOUNTS.size())) % ACCOUNTS.size();
    return switch (random.nextInt(5)) {
      case 0 -> new Open(ACCOUNTS.get(to));
      case 1 -> new PayInterest(random.nextLong(1000));
      default -> new Transfer(ACCOUNTS.get(from), ACCOUNTS.get(to), random.nextLong(1, 1_000_000));
    };
  }

  private static Map<String, Long> checkedBalances(Ledger ledger) {
    Map<String, Long> balances = ledger.balances();
    assertThat(balances.values().stream().mapToLong(Long::longValue).sum()).isZero();
    balances.forEach(
        (account, balance) -> assertThat(balance >= 0 || account.equals(Ledger.BANK)).isTrue());
    return balances;
  }
}
