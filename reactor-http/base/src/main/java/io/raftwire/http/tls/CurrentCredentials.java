// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.raftwire.internal.LogLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.Disposable;

/**
 * The latest credentials, and the open connections that depend on them. TLS verifies a peer only in
 * the handshake, and a stream would otherwise outlive a dropped secret or a revocation for good.
 * Thread-safe.
 */
final class CurrentCredentials {

  private static final Logger log = LoggerFactory.getLogger(CurrentCredentials.class);

  // Both ports reload at about the same time, and each must see the other's change.
  private static final Object CHANGES = new Object();

  // Each one throws if it does not accept the next credentials. Guarded by CHANGES.
  private final List<Consumer<Credentials>> checks = new ArrayList<>();
  private final Map<Channel, SslHandler> connections = new ConcurrentHashMap<>();
  private final LogLimiter closed = new LogLimiter();
  private volatile Credentials credentials;

  CurrentCredentials(Credentials initial) {
    this.credentials = initial;
  }

  Credentials get() {
    return credentials;
  }

  /** See {@link PeerTls#keepApartFrom}. */
  static Disposable keepApart(CurrentCredentials peers, CurrentCredentials clients) {
    Consumer<Credentials> ofPeers = next -> PortSeparation.check(next, clients.get());
    Consumer<Credentials> ofClients = next -> PortSeparation.check(peers.get(), next);
    synchronized (CHANGES) {
      ofPeers.accept(peers.get());
      peers.checks.add(ofPeers);
      clients.checks.add(ofClients);
    }
    return () -> {
      synchronized (CHANGES) {
        peers.checks.remove(ofPeers);
        clients.checks.remove(ofClients);
      }
    };
  }

  /**
   * Replaces the credentials, and closes the connections whose peers they do not trust.
   *
   * @throws IllegalArgumentException if they break the {@link PortSeparation}
   */
  void set(Credentials next) {
    synchronized (CHANGES) {
      checks.forEach(check -> check.accept(next));
      credentials = next;
    }
    connections.forEach(
        (channel, tls) -> {
          try {
            channel.eventLoop().execute(() -> verify(channel, tls));
          } catch (RejectedExecutionException e) {
            // The event loop has shut down, which closed the connection.
          }
        });
  }

  /** See {@link PeerTls#closeOnceDistrusted}. */
  void track(Channel channel) {
    SslHandler tls = channel.pipeline().get(SslHandler.class);
    if (tls == null || connections.containsKey(channel)) {
      return;
    }
    tls.handshakeFuture()
        .addListener(
            handshake -> {
              if (handshake.isSuccess()) {
                SecretProof.keepOwnCertificate(tls.engine().getSession());
                connections.put(channel, tls);
                channel.closeFuture().addListener(done -> connections.remove(channel));
                // The credentials may have changed during the handshake.
                verify(channel, tls);
              }
            });
  }

  private void verify(Channel channel, SslHandler tls) {
    String refusal = channel.isActive() ? credentials.refusePeer(tls.engine()) : null;
    if (refusal != null) {
      closed.info(log, "closed the connection with {}: {}", channel.remoteAddress(), refusal);
      channel.close();
    }
  }
}
