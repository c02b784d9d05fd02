// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.internal.report;

import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** The URLs at which a member's requests have recently failed to authenticate. Thread-safe. */
public final class AuthenticationFailures {

  // Covers several attempts, since a member that has no cluster repeats one per election timeout.
  private static final long LIFETIME_MILLIS = 10_000;
  private static final int MAX_URLS = 32;

  private final LongSupplier millis;
  // Guarded by this. The oldest failure is the first.
  private final Map<PeerUrl, Long> failedAt = new LinkedHashMap<>();

  AuthenticationFailures(LongSupplier millis) {
    this.millis = millis;
  }

  /** Notes a failure. Beyond the limit, it displaces the oldest. */
  public synchronized void add(PeerUrl url) {
    failedAt.remove(url);
    failedAt.put(url, millis.getAsLong());
    if (failedAt.size() > MAX_URLS) {
      failedAt.remove(failedAt.keySet().iterator().next());
    }
  }

  /** Forgets the failures of a peer that has accepted a request. */
  public synchronized void remove(PeerUrls urls) {
    urls.urls().forEach(failedAt::remove);
  }

  synchronized List<String> describe() {
    failedAt.values().removeIf(time -> millis.getAsLong() - time >= LIFETIME_MILLIS);
    return failedAt.keySet().stream().map(PeerUrl::toString).sorted().toList();
  }
}
