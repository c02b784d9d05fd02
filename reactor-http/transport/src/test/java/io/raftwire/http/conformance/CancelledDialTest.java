// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.http.testkit.LeakCollector;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawServer;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Dials that are cancelled while their responses arrive. */
@Timeout(120)
class CancelledDialTest {

  private static final MemberId PEER = MemberId.of(2);
  private static final int DIALS = 500;

  @Test
  @Tag("long")
  void responsesToCancelledDialsAreReleased() {
    long seed = System.nanoTime();
    System.out.println("CancelledDialTest: seed " + seed);
    Random random = new Random(seed);
    try (RawServer server =
            new RawServer(
                head ->
                    (connection, request) -> {
                      connection.send(RawServer.refusal(404, "no such thing here"));
                    });
        RaftwirePeer member = RaftwirePeer.create(1)) {
      member.start();
      for (int i = 0; i < DIALS; i++) {
        member.addPeer(PEER, server.url());
        LockSupport.parkNanos(random.nextInt(2_000_000));
        member.removePeer(PEER);
      }
    }
    assertThat(LeakCollector.leaks()).isEmpty();
  }
}
