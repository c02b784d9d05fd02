// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** One member's state. It keeps each amount that it has added, and rejects every debit. */
final class Account implements StateMachine<Long, Long>, Queryable<Long, Long> {

  static final Codecs<Long, Long, Long, Long> CODECS =
      new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG);

  final List<Long> amounts = new ArrayList<>();
  private final Runnable work;

  /** Creates an empty account, given what takes the time of a command. */
  Account(Runnable work) {
    this.work = work;
  }

  static long requireCredit(long amount) {
    if (amount < 0) {
      throw new CommandRejectedException("amount: " + amount + " (expected: a credit)");
    }
    return amount;
  }

  /** Returns the new balance. */
  long add(long amount) {
    work.run();
    amounts.add(requireCredit(amount));
    return balanceAfter(amounts.size());
  }

  long balanceAfter(int commands) {
    return amounts.stream().limit(commands).mapToLong(Long::longValue).sum();
  }

  @Override
  public Long apply(Long amount, Context context) {
    return add(amount);
  }

  @Override
  public Long query(Long commands) {
    return balanceAfter(Math.toIntExact(commands));
  }

  @Override
  public SnapshotWriter snapshot() {
    List<String> lines = amounts.stream().map(String::valueOf).toList();
    return file -> Files.write(file, lines);
  }

  @Override
  public void restore(Path file) throws IOException {
    amounts.clear();
    Files.readAllLines(file).forEach(line -> amounts.add(Long.valueOf(line)));
  }
}
