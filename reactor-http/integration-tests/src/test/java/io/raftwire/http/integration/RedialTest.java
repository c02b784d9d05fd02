// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.raftwire.PeerUrls;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestHost;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.netty.resources.LoopResources;

/** An exception while a client is created fails that dial only; the next one tries another URL. */
@Timeout(60)
class RedialTest {

  private static final String THROWING_URL = "unix:///unused";

  private final LoopResources loops = LoopResources.create("redial", 1, true);
  private final AtomicInteger thrown = new AtomicInteger();

  // Only the address of a Unix domain socket depends on the channel class.
  private final LoopResources throwing =
      new LoopResources() {
        @Override
        public EventLoopGroup onServer(boolean useNative) {
          return loops.onServer(useNative);
        }

        @Override
        public <C extends Channel> Class<? extends C> onChannelClass(
            Class<C> type, EventLoopGroup group) {
          thrown.incrementAndGet();
          throw new IllegalStateException("expected by the test");
        }
      };

  @AfterEach
  void stop() {
    loops.disposeLater(Duration.ZERO, TestHost.BOUND).block(TestHost.BOUND);
  }

  @Test
  void aStreamOfAPeerIsDialledAgain() {
    try (RaftwirePeer one = new RaftwirePeer(1, config -> config.loopResources(throwing));
        RaftwirePeer other = RaftwirePeer.create(2)) {
      one.start();
      other.start();
      other.addPeer(one.id(), one.url());

      one.transport().addPeer(other.id(), PeerUrls.of(THROWING_URL, other.url()));

      Await.until("all streams are open", () -> one.connected(other.id()));
      assertThat(thrown).hasPositiveValue();
    }
  }

  @Test
  void aStreamOfAHostIsDialledAgain() {
    try (TestHost one = new TestHost(1, config -> config.loopResources(throwing));
        TestHost other = new TestHost(2)) {
      TestHost.awaitConnected(
          one.transport.addPeer(other.id, PeerUrls.of(THROWING_URL, other.url().toString())));

      assertThat(thrown).hasPositiveValue();
    }
  }
}
