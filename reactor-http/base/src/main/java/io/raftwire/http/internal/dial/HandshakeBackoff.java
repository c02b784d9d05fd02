// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.time.Duration;

/**
 * The timeout of the TLS handshakes with one URL, which doubles after each that has timed out. A
 * busy port lets its callers wait, and one that dials again loses its place and adds to the load.
 * The first timeout stays short, because another address of the name may work. Thread-safe.
 */
final class HandshakeBackoff {

  private static final int MAX_DOUBLINGS = 2;

  private final long firstMillis;
  private volatile int doublings;

  HandshakeBackoff(Duration first) {
    this.firstMillis = first.toMillis();
  }

  /** Sets the timeout of a handshake that has not begun, and observes its outcome. */
  void apply(SslHandler tls) {
    int used = doublings;
    tls.setHandshakeTimeoutMillis(firstMillis << used);
    tls.handshakeFuture()
        .addListener(
            done -> {
              if (done.cause() instanceof SslHandshakeTimeoutException) {
                doublings = Math.min(MAX_DOUBLINGS, used + 1);
              } else if (done.isSuccess()) {
                doublings = 0;
              }
            });
  }
}
