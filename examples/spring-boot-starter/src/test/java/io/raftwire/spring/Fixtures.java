// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.awaitility.Awaitility.await;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.testkit.Ports;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import reactor.util.retry.Retry;

final class Fixtures {

  /** A pause of the machine can cause an election or outlast a request timeout. */
  static final Retry AFTER_PAUSE =
      Retry.max(60)
          .filter(
              error ->
                  error instanceof RequestException failure
                      && (failure.reason() == Reason.NO_LEADER
                          || failure.reason() == Reason.TIMEOUT));

  private Fixtures() {}

  static ConditionFactory eventually() {
    return await().pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(2));
  }

  static List<Integer> freePorts(int count) {
    return Stream.generate(Ports::free).limit(count).toList();
  }
}
