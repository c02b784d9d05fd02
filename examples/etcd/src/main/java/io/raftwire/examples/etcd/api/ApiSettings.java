// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import java.time.Duration;

/**
 * Settings of the client API, corresponding to etcd's flags.
 *
 * @param maxRequestBytes {@code --max-request-bytes}
 * @param maxTransactionOperations {@code --max-txn-ops}
 * @param progressInterval {@code --watch-progress-notify-interval}: how often idle watches receive
 *     a progress notification, if they requested it
 * @param clientCertAuth {@code --client-cert-auth}: whether a caller without a token is identified
 *     by the name in its certificate
 */
public record ApiSettings(
    int maxRequestBytes,
    int maxTransactionOperations,
    Duration progressInterval,
    boolean clientCertAuth) {

  private static final Duration PROGRESS_INTERVAL = Duration.ofMinutes(10);
  private static final Duration MIN_PROGRESS_INTERVAL = Duration.ofMillis(100);

  /** etcd's defaults. */
  public static final ApiSettings DEFAULT = new ApiSettings(3 << 19, 128, PROGRESS_INTERVAL, false);

  /** Allowance for the gRPC overhead around a request, in bytes. */
  private static final int OVERHEAD = 512 << 10;

  /**
   * Replaces an interval of 0 with the default and raises a short one to the minimum, as etcd does.
   */
  public ApiSettings {
    if (progressInterval.isZero()) {
      progressInterval = PROGRESS_INTERVAL;
    } else if (progressInterval.compareTo(MIN_PROGRESS_INTERVAL) < 0) {
      progressInterval = MIN_PROGRESS_INTERVAL;
    }
  }

  public int maxMessageBytes() {
    return (int) Math.min(Integer.MAX_VALUE, (long) maxRequestBytes + OVERHEAD);
  }
}
