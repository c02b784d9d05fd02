// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.raftwire.examples.etcd.rpc.PlainResponse;
import io.raftwire.examples.etcd.rpc.Routes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.client.HttpClientResponse;

class PortSettingsTest {

  private static final Duration SOON = Duration.ofSeconds(30);

  private final ApiServer server =
      ApiServer.start(
              new Routes(
                  100,
                  List.of(),
                  Map.of("/page", query -> Mono.just(PlainResponse.text(200, "!")))),
              "127.0.0.1",
              0,
              null,
              new PortSettings(
                  1, SOON, SOON, Set.of("http://known.org"), Set.of("here.org", "::1")))
          .block(SOON);

  @AfterEach
  void stop() {
    server.close().block(SOON);
  }

  @Test
  void enforcesTheHostWhitelist() {
    assertThat(ask(HttpMethod.GET, "here.org:80", "").status().code()).isEqualTo(200);
    assertThat(ask(HttpMethod.GET, "[::1]:80", "").status().code()).isEqualTo(200);
    assertThat(ask(HttpMethod.GET, "elsewhere.org", "").status().code()).isEqualTo(421);
  }

  @Test
  void allowsOnlyConfiguredCorsOrigins() {
    assertThat(allowed(ask(HttpMethod.GET, "here.org", "http://known.org")))
        .isEqualTo("http://known.org");
    assertThat(allowed(ask(HttpMethod.GET, "here.org", "http://other.org"))).isNull();
    assertThat(ask(HttpMethod.OPTIONS, "here.org", "http://known.org").status().code())
        .isEqualTo(200);
  }

  private static String allowed(HttpClientResponse response) {
    return response.responseHeaders().get(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN);
  }

  private HttpClientResponse ask(HttpMethod method, String host, String origin) {
    return HttpClient.create()
        .headers(
            headers -> headers.set(HttpHeaderNames.HOST, host).set(HttpHeaderNames.ORIGIN, origin))
        .request(method)
        .uri("http://127.0.0.1:" + server.address().getPort() + "/page")
        .response()
        .block(SOON);
  }
}
