// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.awaitility.Awaitility.await;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import java.io.IOException;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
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

  /**
   * Returns distinct ports that were free a moment ago. They lie below the ephemeral range, because
   * an outgoing connection could take the port of a member that is not listening yet, or again.
   */
  static List<Integer> freePorts(int count) {
    return ThreadLocalRandom.current()
        .ints(11_000, 31_000)
        .distinct()
        .filter(Fixtures::isFree)
        .limit(count)
        .boxed()
        .toList();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
