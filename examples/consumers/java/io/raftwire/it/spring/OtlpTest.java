// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.it.spring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftwire.spring.AutoConfigureTestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import reactor.core.publisher.Sinks;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** Micrometer's OTLP registry can need a newer protobuf than Raftwire's default. */
@SpringBootTest(
    classes = StarterTest.Application.class,
    properties = "management.otlp.metrics.export.step=1s")
@AutoConfigureTestMember
@DirtiesContext
@Timeout(120)
class OtlpTest {

  private static final Sinks.Many<String> EXPORTS = Sinks.many().replay().latest();

  private static final DisposableServer COLLECTOR =
      HttpServer.create()
          .host("127.0.0.1")
          .handle(
              (request, response) ->
                  request
                      .receive()
                      .aggregate()
                      .asString(ISO_8859_1)
                      .doOnNext(EXPORTS::tryEmitNext)
                      .then())
          .bindNow();

  @DynamicPropertySource
  static void exportToTheCollector(DynamicPropertyRegistry properties) {
    properties.add(
        "management.otlp.metrics.export.url",
        () -> "http://127.0.0.1:" + COLLECTOR.port() + "/v1/metrics");
  }

  @AfterAll
  static void stopTheCollector() {
    COLLECTOR.disposeNow();
  }

  @Test
  void theRegistryStartsAndExportsTheMeters() {
    EXPORTS.asFlux().filter(export -> export.contains("raftwire.node.ready")).blockFirst();
  }
}
