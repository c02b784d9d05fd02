// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.transport;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * An application with only a transport has neither the algorithm nor the node. {@link
 * BackPressureTest} shows on the same class path that the meters count.
 */
class WithoutNodeTest {

  @Test
  void theAlgorithmAndTheNodeAreAbsent() {
    for (String name : List.of("io.raftwire.raft.RawNode", "io.raftwire.raft.node.RaftNode")) {
      assertThatExceptionOfType(ClassNotFoundException.class).isThrownBy(() -> Class.forName(name));
    }
  }
}
