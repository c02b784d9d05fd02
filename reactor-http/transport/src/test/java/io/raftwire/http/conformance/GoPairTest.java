// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import io.raftwire.http.testkit.GoPeer;
import io.raftwire.http.testkit.TestPeer;
import org.junit.jupiter.api.Tag;

/**
 * Etcd's own transport with itself: shows that the suite asks for nothing that etcd does not do.
 */
@Tag("interop")
@Tag("versions") // It runs none of our code, so only a change to the suite needs it.
class GoPairTest extends TransportConformanceTest {

  @Override
  TestPeer newLeft(TestPeer.Spec spec) {
    return new GoPeer(spec);
  }

  @Override
  TestPeer newRight(TestPeer.Spec spec) {
    return new GoPeer(spec);
  }

  /** See {@link GoRaftwireTest#usesCompactFramesOnlyWhenLossless}. */
  @Override
  boolean usesCompactFramesOnlyWhenLossless() {
    return false;
  }

  /** Skipped: slow, and does not exercise Raftwire. */
  @Override
  void aSnapshotOfOneGibibyteArrivesWhole() {}
}
