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

/**
 * Gives an application with a {@link StateMachine} bean a {@link RaftNode}, and one with a {@link
 * StateMachineFactory} bean a {@link RaftHost}. Without such a bean, it defines no beans.
 *
 * <h2>Properties</h2>
 *
 * <p>A missing, invalid or misspelled property fails the start with a message that names it. Spring
 * ignores a misspelled environment variable or system property, however.
 *
 * <p>A secret on the command line or in a {@code -D} option fails the start, because the process
 * list shows it. Errors never quote a secret. Actuator's {@code env} and {@code configprops} hide
 * every value that has a secret's format, even with {@code show-values=always}. A heap dump
 * contains the secret. To rotate a secret in an environment variable, list several, separated by
 * commas.
 *
 * <p>An SSL bundle cannot apply revocation lists, so one in a PEM trust store fails the start. If a
 * key store has several keys, the bundle's {@code key.alias} selects the one with which the member
 * listens and dials. A bundle that lists its {@code ciphers} uses the JDK's TLS, even if BoringSSL
 * is present. The member warns before the bundle's certificate expires.
 *
 * <p>To use one certificate authority for peers and clients, replace {@code raftwire.ssl-bundle}
 * with a {@link RaftwireCustomizer}. Let it give the transport a {@code PeerTls.fromPem} with the
 * members' {@code allowedCommonNames}.
 *
 * <h2>Codecs</h2>
 *
 * <p>A {@code Codec} bean encodes its type. Other types use {@code Json.command} or {@code
 * Json.result}, which you can also call to get the same codecs for a simulation. They use Jackson
 * 3. A stored class can use the annotations of {@code com.fasterxml.jackson.annotation} and {@code
 * tools.jackson.databind}. It cannot use the {@code JsonNode} or the databind annotations of
 * Jackson 2. Each member decodes a command by itself, so a constructor or a field's initializer
 * must not use a clock or a random number.
 *
 * <h2>Groups</h2>
 *
 * <p>The hosts create the groups of {@code raftwire.groups} with up to three replicas each. A host
 * is ready once it has tried to create them, and {@link RaftHost#isReady} is true. If too few hosts
 * are live for a new group, the host logs that, becomes ready, and creates the group later. The
 * hosts never create a group that a restored backup has omitted. They log a warning for it, and
 * serve the other groups. You may obtain a group's handle in a bean's constructor, but its requests
 * fail until the host has started.
 *
 * <h2>Restarting the context</h2>
 *
 * <p>After {@code context.stop()}, {@code context.start()} starts the member again on its
 * directory, as Spring does around a CRaC checkpoint. The injected node or host keeps working, and
 * so does a group's handle. Publishers and a host's replicas belong to one start, so obtain them
 * again. The new node gets a new state machine from the bean's definition, so a {@code @Bean}
 * method must return a new instance each time.
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@Conditional(RaftwireAutoConfiguration.OnStateMachine.class)
@EnableConfigurationProperties(RaftwireProperties.class)
@Import({PropertyForms.class, SecretSanitizer.class, StopSignal.class})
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
  MemberProxy raftwireMemberProxy(StopSignal stop) {
    return new MemberProxy(stop);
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
