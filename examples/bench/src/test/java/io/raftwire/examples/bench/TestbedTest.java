// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.examples.bench.Testbed.Result;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TestbedTest {

  @ParameterizedTest
  @ValueSource(strings = {"msgapp-64x128", "ping-64-tls", "callback-64", "pipeline-64-plain"})
  @Tag("long")
  @Tag("extended")
  void twoProcessesMeasureARow(String name) throws Exception {
    Row row = Row.of(name);
    Contender contender = Contender.RAFTWIRE_RAFTWIRE;

    Result result =
        Testbed.prepare(List.of(row), List.of(contender), false, List.of())
            .measure(row, contender, 1, 1);

    assertThat(result.value()).isPositive();
    assertThat(result.p99()).isPositive();
    assertThat(result.cpuMicros()).isPositive();
  }
}
