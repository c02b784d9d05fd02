// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PermitsTest {

  /**
   * "a1" is a request of the holder a, and "a1!" an urgent one. "x1" is an exclusive one. "-a1"
   * releases a request, and "+x1" ends its exclusion.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "requests keep their order,    2, a1 b1 c1 d1 -a1,         b1 c1",
    "an urgent one goes first,     2, a1 b1 c1 d1! -a1,        b1 d1!",
    "one holder leaves a permit,   3, a1 a2 a3 b1,             a1 a2 b1",
    "also after a release,         3, a1 a2 b1 a3 -b1,         a1 a2",
    "and then takes its turn,      3, a1 a2 a3 -a1,            a2 a3",
    "a single permit is granted,   1, a1 a2 -a1,               a2",
    "exclusive ones take turns,    3, x1 x2 a1,                x1 a1",
    "until one ends its exclusion, 3, x1 x2 x3 +x1,            x1 x2",
    "a waiting one may give up,    1, a1 b1 c1 -b1 -a1,        c1"
  })
  void grants(String name, int count, String steps, String expected) {
    Permits permits = new Permits(count);
    Map<String, Permits.Permit> requested = new LinkedHashMap<>();
    for (String step : steps.split(" +", -1)) {
      if (step.startsWith("-")) {
        requested.get(step.substring(1)).release();
      } else if (step.startsWith("+")) {
        requested.get(step.substring(1)).endExclusion();
      } else if (step.startsWith("x")) {
        requested.put(step, permits.requestExclusive(false, () -> {}));
      } else {
        requested.put(step, permits.request(step.charAt(0), step.endsWith("!"), () -> {}));
      }
    }

    assertThat(
            requested.keySet().stream()
                .filter(step -> requested.get(step).isGranted())
                .collect(Collectors.joining(" ")))
        .isEqualTo(expected);
  }
}
