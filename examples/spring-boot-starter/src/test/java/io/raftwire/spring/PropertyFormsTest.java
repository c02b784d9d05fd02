// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Properties as people and platforms write them. A client binds those of a member too. */
class PropertyFormsTest {

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(RaftwireClientAutoConfiguration.class))
          .withPropertyValues("raftwire.client.urls=http://127.0.0.1:1", "hour=3600");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "feed-retention=3600",
        "feed-retention=${hour}",
        "dead-host-timeout=600000",
        "request-timeout=30",
        "client.request-timeout=300",
        "election-timeout=10",
        "heartbeat-interval=1"
      })
  void aDurationThatMayMeanSecondsNeedsAUnit(String setting) {
    assertRefused(setting, "raftwire." + setting.split("=", 2)[0] + " is invalid", "no unit");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "feed-retention=0",
        "feed-retention=3600ms",
        "feed-retention=",
        "client.request-timeout=",
        "request-timeout=5000",
        "election-timeout=1000",
        "heartbeat-interval=100"
      })
  void anyOtherDurationIsAccepted(String setting) {
    application
        .withPropertyValues("raftwire." + setting)
        .run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void theVariablesOfKubernetesServicesAreIgnored() {
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    var variables =
        new SystemEnvironmentPropertySource(
            name,
            Map.of(
                "RAFTWIRE_PORT", "tcp://10.96.0.7:2380",
                "RAFTWIRE_SERVICE_HOST", "10.96.0.7",
                "RAFTWIRE_CLIENT_PORT", "tcp://10.96.0.8:2379",
                "RAFTWIRE_CLIENT_PORT_2379_TCP", "tcp://10.96.0.8:2379",
                "RAFTWIRE_CLIENT_PORT_2379_TCP_PORT", "2379",
                "RAFTWIRE_CLIENT_SERVICE_PORT", "2379"));
    ApplicationContextRunner pod =
        application.withInitializer(
            context -> context.getEnvironment().getPropertySources().replace(name, variables));

    pod.run(
        context ->
            assertThat(context.getBean(RaftwireProperties.class).clientPort().url()).isNull());
    pod.withPropertyValues("raftwire.client-port.url=http://a:1")
        .run(
            context ->
                assertThat(context.getBean(RaftwireProperties.class).clientPort().url())
                    .isEqualTo("http://a:1"));
  }

  @Test
  void aPortInThePlaceOfItsUrlIsNamed() {
    assertRefused("client-port=2379", "raftwire.client-port has a value");
  }

  private void assertRefused(String setting, String... expected) {
    application
        .withPropertyValues("raftwire." + setting)
        .run(
            context ->
                assertThat(
                        new RaftwireFailureAnalyzer()
                            .analyze(context.getStartupFailure())
                            .getDescription())
                    .contains(expected));
  }
}
