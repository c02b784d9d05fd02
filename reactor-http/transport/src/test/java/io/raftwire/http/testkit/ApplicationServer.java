// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.testkit;

import io.raftwire.http.RaftHttpTransport;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/**
 * Serves a transport's routes, and waits for a request without a limit. With a short link timeout,
 * the transport's own listener would close the connection if the test is slow to send its request.
 */
public final class ApplicationServer implements AutoCloseable {

  private final DisposableServer server;

  /** Binds a free port of this machine. */
  public ApplicationServer(RaftHttpTransport transport) {
    this.server = HttpServer.create().host("127.0.0.1").route(transport.routes()).bindNow();
  }

  /** Returns the bound port. */
  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.dispose();
  }
}
