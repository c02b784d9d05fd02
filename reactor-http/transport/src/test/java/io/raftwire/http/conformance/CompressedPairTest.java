// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestPeer;
import org.junit.jupiter.api.Tag;

/** Raftwire with itself, when both compress. */
@Tag("long")
@Tag("extended")
class CompressedPairTest extends RaftwirePairTest {

  @Override
  TestPeer newLeft(TestPeer.Spec spec) {
    return new RaftwirePeer(spec, config -> config.compression(true));
  }

  @Override
  TestPeer newRight(TestPeer.Spec spec) {
    return newLeft(spec);
  }
}
