// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Authentication settings, corresponding to etcd's flags.
 *
 * @param jwt the keys for {@code --auth-token jwt,...}; null for simple tokens
 * @param tokenTtl the TTL of a token; for a simple token, counted from its last use
 * @param bcryptCost {@code --bcrypt-cost}: the cost factor of password hashes, 4 to 31
 */
public record AuthSettings(@Nullable JwtKeys jwt, Duration tokenTtl, int bcryptCost) {

  /** etcd's defaults. */
  public static final AuthSettings DEFAULT = new AuthSettings(null, Duration.ofMinutes(5), 10);

  /**
   * Validates the settings.
   *
   * @throws IllegalArgumentException if a setting is out of range
   */
  public AuthSettings {
    if (tokenTtl.isNegative() || tokenTtl.isZero()) {
      throw new IllegalArgumentException("token TTL: " + tokenTtl + " (expected: > 0)");
    }
    if (bcryptCost < 4 || bcryptCost > 31) {
      throw new IllegalArgumentException("bcrypt cost: " + bcryptCost + " (expected: 4 to 31)");
    }
  }
}
