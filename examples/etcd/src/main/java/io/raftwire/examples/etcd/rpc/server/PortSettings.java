// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.server;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/**
 * The limits and access rules of a client port.
 *
 * @param maxCalls the maximum number of concurrent calls per connection, {@code
 *     --max-concurrent-streams}; 0 for as many as the heap allows, which is also the upper bound
 * @param pingInterval the idle time after which a keepalive ping is sent
 * @param pingTimeout the time to wait for the ping's acknowledgement
 * @param origins the allowed CORS origins, {@code --cors}; {@code *} for all
 * @param hosts the {@code Host} values allowed without TLS, {@code --host-whitelist}; {@code *} for
 *     all
 */
public record PortSettings(
    long maxCalls,
    Duration pingInterval,
    Duration pingTimeout,
    Set<String> origins,
    Set<String> hosts) {

  /** Allows any origin and host, and many calls: a client's watches share one connection. */
  public static final PortSettings DEFAULT =
      new PortSettings(
          10_000, Duration.ofHours(2), Duration.ofSeconds(20), Set.of("*"), Set.of("*"));

  /** Copies the sets. */
  public PortSettings {
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
  }

  /**
   * Applies access control before the API sees a request, as etcd does: responds to CORS preflight
   * requests, and rejects unknown {@code Host} values to prevent DNS rebinding.
   *
   * @return the response, or null if the request proceeds to the API
   */
  @Nullable Mono<Void> filter(
      HttpServerRequest request, HttpServerResponse response, boolean secure) {
    HttpHeaders headers = request.requestHeaders();
    // Strips the port, and the brackets around an IPv6 address that precedes it.
    String host =
        headers.get(HttpHeaderNames.HOST, "").replaceFirst("^\\[?([^\\[\\]]*)]?:[0-9]*$", "$1");
    boolean rebindingPossible = !secure && request.version().majorVersion() < 2;
    if (rebindingPossible && !hosts.contains("*") && !hosts.contains(host)) {
      return response
          .status(421)
          .sendString(Mono.just("\"" + host + "\" is not among --host-whitelist\n"))
          .then();
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN, "");
    if (origins.contains("*") || origins.contains(origin)) {
      response
          .header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE")
          .header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origins.contains("*") ? "*" : origin)
          .header(
              HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
    }
    return request.method().equals(HttpMethod.OPTIONS) ? response.status(200).send() : null;
  }
}
