// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.dial;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.netty.TlsFailures;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.internal.LogLimiter;
import java.net.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;

/**
 * Keeps outbound requests from servers that are not authenticated, and reports those that fail for
 * their credentials. Thread-safe.
 */
final class DialGuard {

  private static final Logger log = LoggerFactory.getLogger(DialGuard.class);

  private final RaftHttpConfig config;
  private final PeerRecorder recorder;
  private final LogLimiter warning = new LogLimiter();

  DialGuard(RaftHttpConfig config, PeerRecorder recorder) {
    this.config = config;
    this.recorder = recorder;
  }

  /** Closes a new connection once its server is no longer trusted. */
  void track(Channel channel) {
    PeerTls tls = config.tls();
    if (tls != null) {
      tls.closeOnceDistrusted(channel);
    }
  }

  /** Returns the client for requests to the URL. */
  HttpClient apply(PeerUrl url, HttpClient client) {
    // Any process that listens at a plain URL would get the log, and could send Raft messages.
    if (!url.secure() && config.hasMutualTls() && !config.allowsUnauthenticated()) {
      String cause = "not dialled, because the URL has no TLS " + TlsFailures.EXPECTED;
      return client.mapConnect(
          connect ->
              Mono.error(
                  () -> {
                    report(url, cause);
                    return new ConnectException(cause);
                  }));
    }
    return client
        .doOnError((request, e) -> onError(url, e), (response, e) -> onError(url, e))
        .doOnResponse((response, connection) -> onResponse(url, response.status()));
  }

  private void onError(PeerUrl url, Throwable failure) {
    TlsFailures.explain(failure).ifPresent(cause -> report(url, cause));
  }

  private void onResponse(PeerUrl url, HttpResponseStatus status) {
    if (status.equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
      report(url, "the peer has TLS, but the URL has none " + TlsFailures.EXPECTED);
    } else if (status.equals(HttpResponseStatus.UNAUTHORIZED)) {
      report(url, "the peer does not accept this side's credentials (status 401)");
    }
  }

  private void report(PeerUrl url, String cause) {
    warning.warn(log, "cannot authenticate with {}: {}", url, cause);
    recorder.authenticationFailed(url);
  }
}
