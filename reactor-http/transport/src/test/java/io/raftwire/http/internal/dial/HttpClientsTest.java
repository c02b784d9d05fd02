// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import static org.awaitility.Awaitility.await;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import reactor.netty.resources.LoopResources;

class HttpClientsTest {

  @Test
  void stoppedTransportDoesNotLeakEventLoops() {
    WeakReference<LoopResources> loops = loopsOfAStoppedTransport();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              System.gc();
              return loops.refersTo(null);
            });
  }

  private static WeakReference<LoopResources> loopsOfAStoppedTransport() {
    LoopResources loops = LoopResources.create("stopped", 1, true);
    RaftHttpTransport transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1)).loopResources(loops).build());
    transport.start().then(transport.stop()).block();
    loops.disposeLater(Duration.ZERO, Duration.ofSeconds(60)).block();
    return new WeakReference<>(loops);
  }
}
