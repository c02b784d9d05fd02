// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.File;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs the cases that the dashboard's cluster-states.test.js runs too. */
class ClusterStateTest {

  private static final File CASES =
      new File("../../metrics/transport/src/test/js/cluster-states.json");

  @TestFactory
  Stream<DynamicTest> theToolDerivesTheStatesOfThePage() throws IOException {
    return new ObjectMapper()
        .readTree(CASES)
        .valueStream()
        .map(one -> dynamicTest(one.path("name").asString(), () -> check(one)));
  }

  private static void check(JsonNode one) {
    ClusterState state =
        new ClusterState(
            one.path("reports")
                .propertyStream()
                .collect(toMap(Map.Entry::getKey, Map.Entry::getValue)));
    check(one.path("members"), state::member);
    check(one.path("links"), ends -> state.link(ends.substring(0, 1), ends.substring(2)));
    check(one.path("roles"), state::role);
    check(one.path("lags"), state::lag);
    check(one.path("removed"), state::wasRemoved);
  }

  private static void check(JsonNode expected, Function<String, @Nullable Object> actual) {
    expected.forEachEntry(
        (key, value) ->
            assertThat(String.valueOf(actual.apply(key)))
                .as(key)
                .isEqualTo(value.asString("null")));
  }
}
