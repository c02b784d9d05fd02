// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Metrics;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.group.ClientPort;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.metrics.dashboard.RaftwireDashboard;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.host.RaftHostBuilder;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.actuate.autoconfigure.endpoint.expose.EndpointExposure;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.PropertySource;

/**
 * Gives an application with a {@link StateMachine} bean a {@link RaftNode}, and one with a {@link
 * StateMachineFactory} bean a {@link RaftHost}. Without such a bean, it defines no beans.
 */
@AutoConfiguration(
    before = ApplicationAvailabilityAutoConfiguration.class,
    beforeName =
        "org.springframework.boot.actuate.autoconfigure.availability.AvailabilityProbesAutoConfiguration")
@Conditional(RaftwireAutoConfiguration.OnStateMachine.class)
@EnableConfigurationProperties(RaftwireProperties.class)
@Import(SecretSanitizer.class)
@PropertySource("classpath:META-INF/raftwire/spring-defaults.properties")
public final class RaftwireAutoConfiguration {

  RaftwireAutoConfiguration() {}

  @Bean
  Settings raftwireSettings(RaftwireProperties properties, ConfigurableListableBeanFactory beans) {
    return new Settings(properties, beans);
  }

  @Bean
  @ConditionalOnBean(StateMachine.class)
  @SuppressWarnings("unchecked") // The codecs are made for the bean's own type arguments.
  <C, R, S extends StateMachine<C, R>> RaftNode<C, R, S> raftNode(
      ConfigurableListableBeanFactory beans,
      Settings settings,
      RaftwireProperties properties,
      MemberProxy proxy) {
    if (properties.groups() != 0) {
      throw new InvalidSetupException(
          "The property raftwire.groups is invalid: "
              + properties.groups()
              + " (expected: not set, because a StateMachine bean has one group)",
          "Remove raftwire.groups, or define a StateMachineFactory bean for many groups.");
    }
    settings.refusePlacement();
    StateMachineBean bean = new StateMachineBean(beans, StateMachine.class);
    NodeRecorder recorder = RaftwireMetrics.of(meters(beans), observations(beans, properties));
    return proxy.<RaftNode<C, R, S>>create(
        RaftNode.class,
        () -> {
          RaftNodeBuilder<C, R, S> builder =
              nodeBuilder((S) bean.unusedInstance(), bean.<C, R>codecs());
          configure(builder, settings, beans);
          settings.applyToNode(builder);
          builder
              .transport(RaftHttpTransport.factory(settings.transport(customizers(beans))))
              .recorder(recorder);
          customizers(beans).forEach(customizer -> customizer.node(builder));
          return Settings.build(builder::build);
        });
  }

  @Bean
  @ConditionalOnBean(StateMachineFactory.class)
  @SuppressWarnings("unchecked") // The codecs are made for the bean's own type arguments.
  <C, R, S extends StateMachine<C, R>> RaftHost<C, R, S> raftHost(
      ConfigurableListableBeanFactory beans,
      Settings settings,
      RaftwireProperties properties,
      MemberProxy proxy) {
    if (beans.getBeanNamesForType(StateMachine.class).length > 0) {
      throw new InvalidSetupException(
          "The application has both a StateMachine bean and a StateMachineFactory bean.",
          "Keep the state machine for one Raft group, or the factory for many.");
    }
    StateMachineBean bean = new StateMachineBean(beans, StateMachineFactory.class);
    StateMachineFactory<S> factory = (StateMachineFactory<S>) bean.instance();
    if (bean.is(JsonStateMachine.class)) {
      // A state that JSON cannot restore fails the application's start, not later each group's.
      var unused = factory.create(0);
    }
    HostRecorder recorder = RaftwireMetrics.ofHost(meters(beans), observations(beans, properties));
    return proxy.<RaftHost<C, R, S>>create(
        RaftHost.class,
        () -> {
          RaftHostBuilder<C, R, S> builder = hostBuilder(factory::create, bean.<C, R>codecs());
          configure(builder, settings, beans);
          settings.applyToHost(builder);
          builder
              .transport(HttpMultiplexTransport.factory(settings.transport(customizers(beans))))
              .recorder(recorder);
          customizers(beans).forEach(customizer -> customizer.host(builder));
          return Settings.build(builder::build);
        });
  }

  @Bean
  MemberProxy raftwireMemberProxy() {
    return new MemberProxy();
  }

  @Bean
  LocalMember raftwireMember(
      ConfigurableListableBeanFactory beans,
      Settings settings,
      RaftwireProperties properties,
      MemberProxy proxy) {
    boolean temporary = isTemporary(beans);
    return beans.containsLocalBean("raftHost")
        ? LocalMember.of(
            (RaftHost<?, ?, ?>) beans.getBean("raftHost"),
            proxy,
            settings,
            properties.groups(),
            temporary)
        : LocalMember.of((RaftNode<?, ?, ?>) beans.getBean("raftNode"), proxy, settings, temporary);
  }

  @Bean
  RaftwireLifecycle raftwireLifecycle(
      LocalMember member, ConfigurableApplicationContext context, RaftwireProperties properties) {
    return new RaftwireLifecycle(member, context, properties.exitOnTermination());
  }

  @Bean
  @ConditionalOnMissingBean(ApplicationAvailability.class)
  MemberAvailability applicationAvailability(RaftwireLifecycle lifecycle) {
    return new MemberAvailability(lifecycle);
  }

  @Bean
  @ConditionalOnAvailableEndpoint
  RaftwireEndpoint raftwireEndpoint(LocalMember member) {
    return new RaftwireEndpoint(member);
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // Only the bean's type knows the queries' types.
  private static <C, R, S extends StateMachine<C, R>> RaftNodeBuilder<C, R, S> nodeBuilder(
      S machine, Codecs<C, R, ?, ?> codecs) {
    return machine instanceof Queryable
        ? RaftNode.builder((StateMachine & Queryable) machine, (Codecs) codecs)
        : RaftNode.builder(machine, codecs.commands(), codecs.results());
  }

  @SuppressWarnings({"unchecked", "rawtypes"}) // Without queries, the codecs refuse every query.
  private static <C, R, S extends StateMachine<C, R>> RaftHostBuilder<C, R, S> hostBuilder(
      LongFunction<S> machines, Codecs<C, R, ?, ?> codecs) {
    return RaftHost.builder((LongFunction) machines, (Codecs) codecs);
  }

  private static void configure(
      AbstractRaftBuilder<?> builder, Settings settings, ConfigurableListableBeanFactory beans) {
    settings.apply(builder);
    testClock(beans).ifPresent(builder::clock);
    var authenticator =
        beans.getBeanProvider(RaftHttpClientPort.Authenticator.class).getIfAvailable();
    var authorizer = beans.getBeanProvider(ClientPort.Authorizer.class).getIfAvailable();
    settings
        .clientPort(authenticator, authorizer, customizers(beans))
        .ifPresent(builder::clientPort);
  }

  private static boolean isTemporary(ConfigurableListableBeanFactory beans) {
    return beans.getBeanNamesForType(TemporaryMember.class, false, false).length > 0;
  }

  /** Returns the application's clock in a test. Otherwise the node needs the system's clocks. */
  private static Optional<InstantSource> testClock(ConfigurableListableBeanFactory beans) {
    return Optional.ofNullable(
        isTemporary(beans) ? beans.getBeanProvider(InstantSource.class).getIfUnique() : null);
  }

  static List<RaftwireCustomizer> customizers(ConfigurableListableBeanFactory beans) {
    return beans.getBeanProvider(RaftwireCustomizer.class).orderedStream().toList();
  }

  static MeterRegistry meters(ConfigurableListableBeanFactory beans) {
    return beans.getBeanProvider(MeterRegistry.class).getIfAvailable(() -> Metrics.globalRegistry);
  }

  static ObservationRegistry observations(
      ConfigurableListableBeanFactory beans, RaftwireProperties properties) {
    if (!properties.observations()) {
      return ObservationRegistry.NOOP;
    }
    ObservationRegistry registry =
        beans.getBeanProvider(ObservationRegistry.class).getIfAvailable();
    if (registry == null) {
      throw new InvalidSetupException(
          "The property raftwire.observations is invalid: true, but there is no"
              + " ObservationRegistry bean",
          "Define an ObservationRegistry bean, or remove raftwire.observations.");
    }
    return registry;
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(OnStateMachine.class)
  @ConditionalOnWebApplication
  @ConditionalOnClass(name = "org.springframework.web.bind.annotation.RestControllerAdvice")
  static class Web {
    @Bean
    RaftwireProblemDetails raftwireProblemDetails() {
      return new RaftwireProblemDetails();
    }

    @Bean
    @ConditionalOnClass(
        name = "org.springframework.boot.actuate.endpoint.web.annotation.RestControllerEndpoint")
    @ConditionalOnAvailableEndpoint(exposure = EndpointExposure.WEB)
    DashboardEndpoint raftwireDashboardEndpoint(ConfigurableListableBeanFactory beans) {
      return new DashboardEndpoint(
          RaftwireDashboard.of(meters(beans)), beans.getBeanProvider(PathMappedEndpoints.class));
    }
  }

  static final class OnStateMachine extends AnyNestedCondition {
    OnStateMachine() {
      super(ConfigurationPhase.REGISTER_BEAN);
    }

    @ConditionalOnBean(StateMachine.class)
    static final class Node {}

    @ConditionalOnBean(StateMachineFactory.class)
    static final class Host {}
  }
}
