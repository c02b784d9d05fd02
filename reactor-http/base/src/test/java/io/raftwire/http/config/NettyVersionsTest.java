// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

class NettyVersionsTest {

  @Test
  void onlyPatchVersionsMayDiffer() {
    NettyVersions.check(Map.of("a", "4.1.124.Final", "b", "4.1.135.Final"));
    assertThatThrownBy(() -> NettyVersions.check(Map.of("a", "4.1.135.Final", "b", "4.2.7.Final")))
        .hasMessageContainingAll("b=4.2.7.Final", "io.netty:netty-bom");
  }
}
