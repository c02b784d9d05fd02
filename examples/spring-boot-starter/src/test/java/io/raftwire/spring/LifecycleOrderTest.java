// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.node.RaftNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

@Tag("long")
@Timeout(180)
class LifecycleOrderTest {

  @Test
  void theNodeRunsForAsLongAsTheWebServer() throws Exception {
    ConfigurableApplicationContext context =
        SpringApplication.run(Application.class, "--server.port=0");
    Application application = context.getBean(Application.class);
    String port = context.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/")).build();
    var response = HttpClient.newHttpClient().sendAsync(request, BodyHandlers.ofString());
    application.received.join();

    context.close();

    assertThat(response.get().body())
        .as("one proposal at the start, one at the shutdown")
        .isEqualTo("11");
    application.node.onTermination().block();
  }

  @EnableAutoConfiguration
  @AutoConfigureTestMember
  @Import(Sum.class)
  @RestController
  static class Application {
    final CompletableFuture<Void> received = new CompletableFuture<>();
    final CompletableFuture<Void> closing = new CompletableFuture<>();
    final RaftNode<Long, Long, Sum> node;

    Application(RaftNode<Long, Long, Sum> node) {
      this.node = node;
    }

    @EventListener
    void on(ApplicationEvent event) {
      if (event instanceof WebServerInitializedEvent) {
        node.propose(1L).block();
      } else if (event instanceof ContextClosedEvent) {
        closing.complete(null);
      }
    }

    @GetMapping("/")
    Mono<Long> proposeDuringTheShutdown() {
      received.complete(null);
      // The delay gives a node that stops too early the time to do so.
      return Mono.fromFuture(closing)
          .then(Mono.delay(Duration.ofMillis(500)))
          .then(node.propose(10L));
    }
  }
}
