// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.raftwire.raft.client.RaftClient;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Gives an application with the property {@code raftwire.client.urls} a {@link RaftClient}. Its
 * codecs follow from the type arguments with which it is injected, so it cannot be looked up with
 * {@code getBean}. Injection points with equal type arguments share one client.
 *
 * <p>The client closes with the context, so it is still open during the web server's graceful
 * shutdown. Its watches and feeds fail before that, since they would never complete.
 */
@AutoConfiguration(after = RaftwireAutoConfiguration.class)
@Conditional(RaftwireClientAutoConfiguration.OnUrls.class)
@EnableConfigurationProperties(RaftwireProperties.class)
@Import({PropertyForms.class, SecretSanitizer.class, StopSignal.class})
public final class RaftwireClientAutoConfiguration {

  RaftwireClientAutoConfiguration() {}

  @Bean
  Clients raftwireClients(
      ConfigurableListableBeanFactory beans, RaftwireProperties properties, StopSignal stop) {
    return new Clients(beans, properties, stop);
  }

  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  @ConditionalOnMissingBean(RaftClient.class)
  @SuppressWarnings("unchecked") // The codecs are made for the target's own type arguments.
  <C, R, Q, V> RaftClient<C, R, Q, V> raftClient(DependencyDescriptor target, Clients clients) {
    return (RaftClient<C, R, Q, V>) clients.get(target);
  }

  @Bean
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = "org.springframework.web.bind.annotation.RestControllerAdvice")
  @ConditionalOnMissingBean
  RaftwireProblemDetails raftwireClientProblemDetails() {
    return new RaftwireProblemDetails();
  }

  /** Unlike {@code ConditionalOnProperty}, this also matches a list in YAML. */
  static final class OnUrls extends SpringBootCondition {
    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata on) {
      boolean set =
          Binder.get(context.getEnvironment())
              .bind("raftwire.client.urls", Bindable.listOf(String.class))
              .isBound();
      return new ConditionOutcome(set, "raftwire.client.urls is " + (set ? "set" : "not set"));
    }
  }
}
