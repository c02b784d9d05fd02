// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class IsolatedRecorderCoverageTest {

  // The interfaces have default methods, so the compiler does not notice one that is not forwarded.
  @Test
  void everyMethodIsOverridden() {
    assertThat(IsolatedRecorder.class.getDeclaredClasses())
        .hasSize(4)
        .allSatisfy(
            type ->
                assertThat(Arrays.stream(type.getMethods()).filter(method -> method.isDefault()))
                    .isEmpty());
  }
}
