// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testkit;

import io.raftwire.raft.client.RequestException;
import reactor.util.retry.Retry;

/** The only failures after which a test repeats a request. */
public final class Retries {

  /**
   * A pause of the machine can cause an election or outlast a timeout. It can also make running
   * hosts look dead, so that a new group is refused. Any other failure fails the test.
   */
  public static final Retry AFTER_PAUSE = Retry.max(10).filter(Retries::canFollowAPause);

  /** A transfer of leadership times out after two election timeouts, which may be very short. */
  public static final Retry TRANSFER_AFTER_PAUSE = Retry.max(50).filter(Retries::canFollowAPause);

  private Retries() {}

  private static boolean canFollowAPause(Throwable error) {
    return error instanceof RequestException failure
        && switch (failure.reason()) {
          case NO_LEADER, TIMEOUT -> true;
          case REJECTED -> String.valueOf(failure.getMessage()).contains("live hosts");
          default -> false;
        };
  }
}
