// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

/**
 * Sizes the apply stage's batches by time, because a call that works through a long backlog would
 * look like one that hangs. For example, a command takes 25 ms. The first call gets one command,
 * the second one 16, and the later ones about 120, which take three election timeouts.
 */
final class BatchSize {

  // This also bounds the commands in an entry, which has 1,000 positions.
  static final int MAX_COMMANDS = 256;

  private static final int ELECTION_TIMEOUTS = 3;

  private final int electionTicks;
  private long now;
  private long measuredAt;
  private long maxCommands = 1;
  // What a call costs regardless of its size, such as a transaction. No smaller batch saves that.
  private long fixedTicks;

  BatchSize(int electionTicks) {
    this.electionTicks = electionTicks;
  }

  void tick() {
    now++;
  }

  /** Returns the max number of commands for the next call. */
  long maxCommands() {
    // After a pause, the commands may be of another kind.
    return now - measuredAt > electionTicks ? 1 : maxCommands;
  }

  /** Notes the start of a call, and returns what to run when it has completed. */
  Runnable start(int commands) {
    long start = now;
    return commands == 0 ? () -> {} : () -> measure(commands, now - start);
  }

  // A call may have taken almost a tick more than was counted.
  private void measure(int commands, long ticks) {
    long budget = (long) ELECTION_TIMEOUTS * electionTicks;
    fixedTicks = commands == 1 ? ticks : Math.min(fixedTicks, ticks);
    long fitting =
        commands == 1
            ? Math.max(2, budget / (ticks + 1))
            : 1 + (commands - 1) * budget / (ticks - fixedTicks + 1);
    // A quick call says little about the next commands, and a further quick call costs little.
    long cautious = ticks == 0 ? Math.max(16, 4L * commands) : MAX_COMMANDS;
    maxCommands = Math.min(MAX_COMMANDS, Math.min(fitting, cautious));
    measuredAt = now;
  }
}
