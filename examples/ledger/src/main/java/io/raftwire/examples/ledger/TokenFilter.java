// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.stereotype.Component;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Requires a token for every request except the probes. Without a token file, the application
 * starts only on a loopback address.
 */
@Component
final class TokenFilter implements WebFilter, AutoCloseable {

  // Paths are compared as they were sent, so one with "..", ";" or an escape needs the API's token.
  private static final Set<String> PROBES =
      Set.of("/actuator/health/liveness", "/actuator/health/readiness");
  private static final String METERS = "/actuator/prometheus";

  private final TokenFile api;
  private final TokenFile metrics;
  private final Disposable reloads;

  TokenFilter(Environment environment) {
    api = tokens(environment, "ledger.token-file");
    metrics = tokens(environment, "ledger.metrics-token-file");
    if (!api.isSet()) {
      requireLoopback(environment, "server.address");
      if (ManagementPortType.get(environment) == ManagementPortType.DIFFERENT) {
        requireLoopback(environment, "management.server.address");
      }
    }
    reloads =
        Flux.interval(Duration.ofSeconds(1), Schedulers.boundedElastic())
            .subscribe(tick -> List.of(api, metrics).forEach(TokenFile::reload));
  }

  private static TokenFile tokens(Environment environment, String property) {
    return new TokenFile(property, environment.getProperty(property, ""));
  }

  private static void requireLoopback(Environment environment, String property) {
    // Without an address, a server binds all of them.
    var address = Binder.get(environment).bind(property, InetAddress.class);
    if (!address.isBound() || !address.get().isLoopbackAddress()) {
      throw new FailureAnalyzedException(
          "Other machines could use the ledger without authentication, because "
              + property
              + " is not a loopback address.",
          "Run \"openssl rand -hex 32 > api.token\" and set ledger.token-file=api.token, or set "
              + property
              + "=127.0.0.1.");
    }
  }

  @Override
  public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
    if (isAllowed(exchange.getRequest())) {
      return chain.filter(exchange);
    }
    ServerHttpResponse response = exchange.getResponse();
    response.setStatusCode(HttpStatus.UNAUTHORIZED);
    response.getHeaders().add(HttpHeaders.WWW_AUTHENTICATE, "Bearer realm=\"ledger\"");
    response.getHeaders().add(HttpHeaders.WWW_AUTHENTICATE, "Basic realm=\"ledger\"");
    return response.setComplete();
  }

  private boolean isAllowed(ServerHttpRequest request) {
    String path = request.getPath().pathWithinApplication().value();
    if (!api.isSet() || PROBES.contains(path)) {
      return true;
    }
    String token = token(request);
    return api.accepts(token) || (path.equals(METERS) && metrics.accepts(token));
  }

  /** Returns the bearer token, or the password that a browser sends for the dashboard. */
  private static String token(ServerHttpRequest request) {
    String header = request.getHeaders().getFirst(HttpHeaders.AUTHORIZATION);
    String[] parts = header == null ? new String[0] : header.split(" +", 2);
    if (parts.length == 2 && parts[0].equalsIgnoreCase("Bearer")) {
      return parts[1];
    }
    if (parts.length == 2 && parts[0].equalsIgnoreCase("Basic")) {
      try {
        String userAndPassword = new String(Base64.getDecoder().decode(parts[1]), UTF_8);
        return userAndPassword.substring(userAndPassword.indexOf(':') + 1);
      } catch (IllegalArgumentException notBase64) {
        return "";
      }
    }
    return "";
  }

  @Override
  public void close() {
    reloads.dispose();
  }
}
