// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import org.junit.jupiter.api.Tag;

/** A group's view of a multiplexed transport with another. */
@Tag("long")
class MultiplexPairTest extends TransportConformanceTest {

  @Override
  TestPeer newLeft(TestPeer.Spec spec) {
    return RaftwirePeer.multiplexed(spec);
  }

  @Override
  TestPeer newRight(TestPeer.Spec spec) {
    return RaftwirePeer.multiplexed(spec);
  }

  /** A view transfers snapshots with the code that {@code LargeSnapshotTest} covers. */
  @Override
  void aSnapshotOfOneGibibyteArrivesWhole() {}
}
