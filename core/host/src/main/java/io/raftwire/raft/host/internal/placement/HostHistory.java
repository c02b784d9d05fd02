// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * A host's recent failures, like the liveness of a store in CockroachDB's store pool.
 *
 * <p>For example, a host is down for 5 s and then runs for 3 s, again and again. Its down times add
 * up, so it is dead after two rounds if the timeout is 10 s. While it runs, it is suspect.
 *
 * @param downTime the sum of its down times that are not forgotten yet
 * @param failures the number of these down times
 * @param upTime for how long it has run since the last one
 */
public record HostHistory(Duration downTime, int failures, Duration upTime) {

  /** The history of a host that runs steadily. */
  public static final HostHistory STEADY = new HostHistory(Duration.ZERO, 0, Duration.ZERO);

  // A crash loop with long lives would otherwise start each of them without a history.
  private static final int MEMORY = 20;

  /** Returns the history after the host was down for a further time. */
  public HostHistory down(Duration time) {
    boolean fails = failures == 0 || !upTime.isZero();
    return new HostHistory(downTime.plus(time), fails ? failures + 1 : failures, Duration.ZERO);
  }

  /**
   * Returns the history after it has run for a further time. Its failures are forgotten after twice
   * the timeout. With a long timeout, they are forgotten earlier: once it has been up for as long
   * as it was down, and for 20 times {@code minSteady}.
   */
  public HostHistory up(Duration time, Duration minSteady, Duration timeout) {
    Duration total = upTime.plus(time);
    boolean steady =
        total.minus(timeout).compareTo(timeout) >= 0
            || (total.compareTo(minSteady.multipliedBy(MEMORY)) >= 0
                && total.compareTo(downTime) >= 0);
    if (failures == 0 || steady) {
      return STEADY;
    }
    if (total.compareTo(minSteady) < 0) {
      return new HostHistory(downTime, failures, total);
    }
    // Rare short outages must never add up to a death.
    Duration decay = total.compareTo(downTime) >= 0 ? time.dividedBy(MEMORY) : Duration.ZERO;
    Duration rest = Collections.max(List.of(Duration.ZERO, downTime.minus(decay)));
    // After one long outage, the groups may lack a zone, and a restart must not count as a death.
    Duration half = timeout.dividedBy(2);
    return new HostHistory(
        failures == 1 && rest.compareTo(half) > 0 ? half : rest, failures, total);
  }

  /** Returns whether the host counts as dead while it is down. */
  public boolean isDead(Duration timeout) {
    return downTime.compareTo(timeout) >= 0;
  }

  /**
   * Returns whether the host is suspect while it runs. One restart does not make it so. After
   * several, it must run for {@code minSteady}, and for as long as it was down.
   */
  public boolean isSuspect(Duration minSteady, Duration timeout) {
    boolean recent = upTime.compareTo(minSteady) < 0 || upTime.compareTo(downTime) < 0;
    return recent && (failures > 1 || isDead(timeout));
  }
}
