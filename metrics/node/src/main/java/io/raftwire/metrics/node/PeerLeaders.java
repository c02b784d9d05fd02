// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import io.raftwire.MemberId;
import io.raftwire.metrics.internal.MeterSet;
import java.util.HashMap;
import java.util.Map;

/** Counts the groups that each other host leads. A host's gauge is removed at 0. Thread-safe. */
final class PeerLeaders {

  /** Stands for this host, and for an unknown leader. */
  static final long NO_PEER = 0;

  private final MeterSet meters;
  private final Map<Long, Integer> hosts = new HashMap<>();

  PeerLeaders(MeterSet meters) {
    this.meters = meters;
  }

  /** Records that the leader of a group has moved between two hosts. */
  synchronized void move(long from, long to) {
    add(to, 1);
    add(from, -1);
  }

  private void add(long host, int groups) {
    if (host != NO_PEER) {
      int led = hosts.merge(host, groups, Integer::sum);
      String peer = MemberId.of(host).toString();
      meters.gaugeIfKnown(HostMeter.PEER_LEADERS, led == 0 ? null : () -> led, peer);
    }
  }
}
