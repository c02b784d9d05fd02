// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class HandshakeBackoffTest {

  private final HandshakeBackoff backoff = new HandshakeBackoff(Duration.ofSeconds(5));

  /** Returns after how many seconds of virtual time a handshake without a response fails. */
  private int secondsUntilTimeout() throws Exception {
    SSLEngine engine = SSLContext.getDefault().createSSLEngine();
    engine.setUseClientMode(true);
    SslHandler tls = new SslHandler(engine);
    backoff.apply(tls);
    EmbeddedChannel channel = new EmbeddedChannel();
    channel.freezeTime();
    channel.pipeline().addLast(tls);
    int seconds = 0;
    while (!tls.handshakeFuture().isDone()) {
      seconds++;
      channel.advanceTimeBy(1, SECONDS);
      channel.runPendingTasks();
    }
    channel.finishAndReleaseAll();
    return seconds;
  }

  @Test
  void theTimeoutDoublesTwice() throws Exception {
    assertThat(
            List.of(
                secondsUntilTimeout(),
                secondsUntilTimeout(),
                secondsUntilTimeout(),
                secondsUntilTimeout()))
        .containsExactly(5, 10, 20, 20);
  }
}
