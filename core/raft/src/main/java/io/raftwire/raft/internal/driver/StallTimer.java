// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.rules.Pace;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the ticks for which a stage has not proceeded, and logs when it starts to hang. */
final class StallTimer {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  private final RaftConfig config;
  private final String subject;
  private long waited;
  private long previous;
  private double load;

  StallTimer(RaftConfig config, String subject) {
    this.config = config;
    this.subject = subject;
  }

  /**
   * Counts a tick.
   *
   * @param obstacle what the subject has or has not done, for the log; null if it does not wait
   */
  void tick(@Nullable String obstacle) {
    if (obstacle == null) {
      proceed();
      return;
    }
    boolean hung = hangs();
    waited++;
    if (hangs() && !hung) {
      log.warn(
          "{}: {} has {} for {} election timeouts, so this member does not lead until it proceeds",
          MemberId.of(config.id()),
          subject,
          obstacle,
          waited / config.electionTicks());
    }
  }

  /**
   * Notes the start of a call. A large one may take longer, even after calls that were quick.
   *
   * @param load the call's size, where 1 is a large batch, and 0 is none of the application's work
   */
  void started(double load) {
    this.load = load;
  }

  /** Notes that the call has completed. The next one may take longer if this one was slow. */
  void completed() {
    long took = waited;
    proceed();
    previous = load == 0 ? previous : Pace.remember(took, previous, config.electionTicks());
    load = 0;
  }

  /** Returns the ticks that a call may take at the stage's recent speed. */
  long allowance() {
    return Pace.allowance(previous, config.electionTicks());
  }

  private void proceed() {
    if (hangs()) {
      log.info("{}: {} proceeds again", MemberId.of(config.id()), subject);
    }
    waited = 0;
  }

  boolean hangs() {
    long expected = Math.max(previous, (long) (load * 2 * config.electionTicks()));
    return Pace.of(waited, expected, config.electionTicks()) == Pace.HUNG;
  }
}
