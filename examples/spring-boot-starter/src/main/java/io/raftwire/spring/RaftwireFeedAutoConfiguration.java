// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.json.JsonMapper;

/** Lets the controllers of a member or a client return a {@link FeedResponse}. */
@AutoConfiguration(after = {RaftwireAutoConfiguration.class, RaftwireClientAutoConfiguration.class})
@ConditionalOnWebApplication
@ConditionalOnClass(name = "org.springframework.web.server.ResponseStatusException")
@ConditionalOnBean(StopSignal.class)
public final class RaftwireFeedAutoConfiguration {

  // A subscriber that stalls holds two pages, and a few events that are being written.
  private static final long HEAP_PER_SUBSCRIBER = 1 << 20;

  RaftwireFeedAutoConfiguration() {}

  @Bean
  WebFeeds raftwireWebFeeds(
      RaftwireProperties properties, ObjectProvider<JsonMapper> json, StopSignal stop) {
    Integer given = properties.maxFeedSubscribers();
    if (given != null && given < 1) {
      throw new InvalidSetupException(
          "The property raftwire.max-feed-subscribers is invalid: " + given + " (expected: >= 1)",
          "Set it to a positive number, or remove it.");
    }
    int max =
        given != null ? given : (int) (Runtime.getRuntime().maxMemory() / HEAP_PER_SUBSCRIBER);
    return new WebFeeds(max, json.getIfUnique(JsonMapper::shared), stop);
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.REACTIVE)
  static class WebFlux {

    @Bean
    @ConditionalOnBean(StopSignal.class)
    WebFluxFeeds raftwireWebFluxFeeds(WebFeeds subscribers) {
      return new WebFluxFeeds(subscribers);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
  @ConditionalOnClass(name = "org.springframework.web.servlet.DispatcherServlet")
  static class WebMvc {

    @Bean
    @ConditionalOnBean(StopSignal.class)
    WebMvcFeeds raftwireWebMvcFeeds(WebFeeds subscribers) {
      return new WebMvcFeeds(subscribers);
    }
  }
}
