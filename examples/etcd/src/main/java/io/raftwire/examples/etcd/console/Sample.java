// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.console;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a member at one instant, excluding anything that requires a permission. Counters are
 * cumulative since the member started; the page derives rates from them. Times are epoch
 * milliseconds.
 *
 * @param id this member's id, in hexadecimal like all ids here
 * @param leader null if no leader is known
 * @param auth whether authentication is enabled
 * @param faults whether links may be cut
 * @param requests the total number of client requests
 */
record Sample(
    long at,
    long startedAt,
    String version,
    String cluster,
    String id,
    @Nullable String leader,
    long term,
    boolean auth,
    boolean faults,
    long revision,
    long keys,
    int leases,
    int watches,
    long bytes,
    long quota,
    long requests,
    List<Member> members) {

  /**
   * A member of the cluster.
   *
   * @param name empty until the member has started
   * @param links the states of its links, see {@link PeerLinks}; empty if unknown
   * @param traffic its traffic with the local member; null for the local member itself
   */
  record Member(
      String id,
      String name,
      boolean learner,
      List<String> clientUrls,
      Map<String, String> links,
      @Nullable Traffic traffic) {}

  /**
   * The traffic between the local member and a peer.
   *
   * @param since the time the peer became active; null if it is inactive
   * @param sent bytes sent
   * @param received bytes received
   * @param probes the number of round-trip measurements
   * @param probeMillis the sum of their round-trip times
   */
  record Traffic(@Nullable Long since, long sent, long received, long probes, double probeMillis) {}
}
