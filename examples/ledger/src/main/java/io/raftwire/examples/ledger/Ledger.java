// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import io.raftwire.examples.ledger.Command.Open;
import io.raftwire.examples.ledger.Command.PayInterest;
import io.raftwire.examples.ledger.Command.Transfer;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.DurableStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.springframework.stereotype.Component;

/**
 * The replicated state: accounts whose balances add up to zero. The node calls it on one thread, so
 * it may block and needs no locks.
 */
@Component
final class Ledger implements DurableStateMachine<Command, Receipt> {

  /** The source of deposits and interest, and the only account that may be negative. */
  static final String BANK = "bank";

  /** Each period pays 0.01 %, rounded down. */
  private static final long INTEREST_DIVISOR = 10_000;

  /** How far the leader's clock may be ahead of the replicated time. */
  private static final long MAX_SKEW_SECONDS = 60;

  @SuppressWarnings("NullAway.Init") // The node calls open() first.
  private Database db;

  @Override
  public Receipt apply(Command command, Context context) {
    String account;
    if (command instanceof Open open) {
      account = open.account();
      db.update("INSERT OR IGNORE INTO account VALUES (?, 0)", account);
    } else if (command instanceof Transfer transfer) {
      account = transfer.from();
      transfer(transfer);
    } else {
      account = BANK;
      payInterest(((PayInterest) command).period(), context.time());
    }
    db.update(
        "UPDATE progress SET applied_position = ?", context.position()); // the same transaction
    return new Receipt(context.position(), account, existingBalance(account));
  }

  // A rejection must leave the state unchanged, so all checks precede the first update.
  private void transfer(Transfer transfer) {
    long credited = existingBalance(transfer.to()) + transfer.amount();
    debit(transfer.from(), transfer.amount());
    db.update("UPDATE account SET balance = ? WHERE name = ?", credited, transfer.to());
  }

  private void payInterest(long period, Instant now) {
    // One leader with a wrong clock would otherwise prevent all interest until that date.
    if (period > now.getEpochSecond() + MAX_SKEW_SECONDS) {
      throw new CommandRejectedException("the period " + period + " has not begun");
    }
    if (period <= db.number("SELECT interest_period FROM progress").orElseThrow()) {
      throw new CommandRejectedException("the interest of period " + period + " is already paid");
    }
    String total = "SELECT sum(max(balance, 0) / ?) FROM account";
    debit(BANK, db.number(total, INTEREST_DIVISOR).orElseThrow());
    db.update(
        "UPDATE account SET balance = balance + balance / ? WHERE balance > 0", INTEREST_DIVISOR);
    db.update("UPDATE progress SET interest_period = ?", period);
  }

  private void debit(String account, long amount) {
    long available = existingBalance(account) + (account.equals(BANK) ? Command.MAX_AMOUNT : 0);
    if (amount > available) {
      throw new CommandRejectedException(
          "insufficient funds: " + account + " has " + available + " and needs " + amount);
    }
    db.update("UPDATE account SET balance = balance - ? WHERE name = ?", amount, account);
  }

  private long existingBalance(String account) {
    return balance(account)
        .orElseThrow(() -> new CommandRejectedException("unknown account: " + account));
  }

  /** Returns the balance in cents, if the account exists. */
  Optional<Long> balance(String account) {
    return db.number("SELECT balance FROM account WHERE name = ?", account);
  }

  /** Returns all balances in cents, ordered by account. */
  Map<String, Long> balances() {
    return db.balances();
  }

  @Override
  public long open(Path directory) throws SQLException {
    db = Database.open(directory.resolve("ledger.db"));
    db.update("INSERT OR IGNORE INTO account VALUES (?, 0)", BANK);
    return db.number("SELECT applied_position FROM progress").orElseThrow();
  }

  /** Commits many commands at once. Until then, the Raft log makes them durable. */
  @Override
  public void sync() throws SQLException {
    db.commit();
  }

  @Override
  public SnapshotWriter snapshot() throws SQLException {
    Database frozen = db.freeze();
    return new SnapshotWriter() {
      @Override
      public void write(Path target) throws IOException {
        frozen.dump(target);
      }

      @Override
      public void close() throws SQLException {
        frozen.close();
      }
    };
  }

  @Override
  public void restore(Path snapshot) throws IOException {
    db.load(snapshot);
  }

  @Override
  public void close() throws SQLException {
    db.close();
  }
}
