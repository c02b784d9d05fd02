// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import io.raftwire.examples.etcd.protocol.Quirk;
import io.raftwire.examples.etcd.store.auth.AuthSettings;
import java.util.Set;

/**
 * The settings that all members of a cluster must share, or their states diverge despite the same
 * log.
 *
 * @param minLeaseTtl the minimum lease TTL in seconds: in etcd, 1.5 election timeouts, rounded up
 * @param maxLearners etcd's flag {@code --max-learners}
 * @param auth the authentication settings
 * @param quirks the quirks of the members; consulted for each request, since members may be
 *     upgraded
 */
public record Rules(long minLeaseTtl, int maxLearners, AuthSettings auth, Set<Quirk> quirks) {

  /** The defaults of current etcd releases. */
  public static final Rules DEFAULT = new Rules(2, 1, Set.of());

  /** Creates rules with the default auth settings, which use simple tokens. */
  public Rules(long minLeaseTtl, int maxLearners, Set<Quirk> quirks) {
    this(minLeaseTtl, maxLearners, AuthSettings.DEFAULT, quirks);
  }
}
