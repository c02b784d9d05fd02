// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import io.raftwire.group.ClientPort;
import io.raftwire.group.ClientRecorder;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.raft.client.RaftClient;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Flux;

/** An application that has only the client's properties. */
@Tag("long")
@Timeout(180)
class ClientTest {

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  RaftwireAutoConfiguration.class,
                  RaftwireClientAutoConfiguration.class,
                  SslAutoConfiguration.class));

  @Test
  void withoutUrlsThereIsNoClient() {
    application.run(context -> assertThat(context).doesNotHaveBean(RaftClient.class));
  }

  @Test
  void equalTypesShareAClientWhichClosesWithTheContext() {
    application
        .withPropertyValues("raftwire.client.urls[0]=http://127.0.0.1:1")
        .withBean(Users.class)
        .run(
            context -> {
              assertThat(context).doesNotHaveBean(RaftwireLifecycle.class);
              Users users = context.getBean(Users.class);
              assertThat(users.first())
                  .isSameAs(users.same().getObject())
                  .isNotSameAs(users.other());
              context.close();
              assertThatThrownBy(users.first().group(0).propose(1L)::block)
                  .hasMessageContaining("has stopped");
            });
  }

  @ParameterizedTest
  @CsvSource({
    "urls, localhost:6081, localhost:6081",
    "ssl-bundle, absent, absent",
    "request-timeout, 1ms, 10 ms to 1 day"
  })
  void aWrongPropertyIsNamed(String property, String value, String problem) {
    application
        .withPropertyValues("raftwire.client.urls=http://127.0.0.1:1")
        .withPropertyValues("raftwire.client." + property + "=" + value)
        .run(
            context ->
                assertThat(analyze(context.getStartupFailure()))
                    .contains("raftwire.client." + property + " is invalid", problem));
  }

  @Test
  void aPropertyTurnsOnObservations() {
    List<Observation.Context> observed = new CopyOnWriteArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(observed::add);
    // A client sends a request, and so starts a span, only once a URL has responded.
    ClientPort.Services services =
        (principal, authorizer) -> any -> Flux.just(GroupResponse.ok(null));
    ClientPort.Listener port =
        RaftHttpClientPort.at("http://127.0.0.1:0")
            .bind(
                new ClientPort.Context(
                    MemberId.of(1), services, TransportRecorder.noop(), ClientRecorder.NONE, 1024))
            .block();
    application
        .withPropertyValues("raftwire.client.urls=" + port.url(), "raftwire.observations=true")
        .withBean(ObservationRegistry.class, () -> registry)
        .withBean(Users.class)
        .run(
            context -> {
              var group = context.getBean(Users.class).first().group(0);
              group.propose(1L).onErrorComplete().subscribe();
              Fixtures.eventually().until(() -> !observed.isEmpty());
            });
    port.close().block();
  }

  @Test
  void unknownTypeArgumentsAreRefused() {
    application
        .withPropertyValues("raftwire.client.urls=http://127.0.0.1:1")
        .withBean(Wildcards.class)
        .run(context -> assertThat(analyze(context.getStartupFailure())).contains("Wildcards"));
  }

  private static String analyze(Throwable failure) {
    return new RaftwireFailureAnalyzer().analyze(failure).getDescription();
  }

  record Users(
      RaftClient<Long, Long, Void, Void> first,
      ObjectProvider<RaftClient<Long, Long, Void, Void>> same,
      RaftClient<Long, List<Long>, Void, Void> other) {}

  record Wildcards(RaftClient<Long, ?, ?, ?> client) {}
}
