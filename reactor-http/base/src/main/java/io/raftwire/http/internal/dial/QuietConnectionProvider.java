// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.resolver.AddressResolverGroup;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.Connection;
import reactor.netty.ConnectionObserver;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.transport.TransportConfig;
import reactor.util.context.Context;

/**
 * Fails a request whose connection is lost before the response, without Reactor Netty's warning.
 *
 * <p>The HTTP client's connection observer logs every such error with a stack trace and has no
 * setting against it. A peer that restarts is routine, and the transport reports it once. This
 * provider therefore withholds the error from the observer and signals it as an error of the
 * acquisition, which the client passes to the request without logging.
 *
 * <p>The client must {@linkplain reactor.netty.http.client.HttpClient#disableRetry disable
 * retries}: it is the observer that prevents the retry of a request that has already been sent.
 *
 * <p>Reactor Netty does not document that it accepts an error after the connection. {@code
 * ConnectionLossLogTest} fails if a version loses that error, logs it or retries the request.
 */
final class QuietConnectionProvider implements ConnectionProvider {

  private final ConnectionProvider delegate;

  /** Creates a view of a provider, which the caller still disposes. */
  QuietConnectionProvider(ConnectionProvider delegate) {
    this.delegate = delegate;
  }

  @Override
  public Mono<? extends Connection> acquire(
      TransportConfig config,
      ConnectionObserver observer,
      @Nullable Supplier<? extends SocketAddress> remoteAddress,
      @Nullable AddressResolverGroup<?> resolvers) {
    Sinks.Empty<Connection> lost = Sinks.empty();
    ConnectionObserver quiet =
        new ConnectionObserver() {
          @Override
          public Context currentContext() {
            return observer.currentContext();
          }

          @Override
          public void onStateChange(Connection connection, State state) {
            observer.onStateChange(connection, state);
          }

          @Override
          public void onUncaughtException(Connection connection, Throwable error) {
            connection.markPersistent(false);
            lost.tryEmitError(error);
          }
        };
    // fromDirect, because the error follows the connection, which a Mono otherwise rules out.
    return Mono.fromDirect(
        Flux.<Connection>concat(
            delegate.acquire(config, quiet, remoteAddress, resolvers), lost.asMono()));
  }
}
