// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.AFTER_PAUSE;
import static io.raftwire.spring.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.ServerSocket;
import java.net.URI;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import reactor.core.publisher.Mono;

@Tag("long")
@Timeout(180)
class RaftwireAutoConfigurationTest {

  @TempDir private Path directory;

  private ApplicationContextRunner application() {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(RaftwireAutoConfiguration.class, SslAutoConfiguration.class))
        .withPropertyValues(
            "raftwire.directory=" + directory,
            "raftwire.url=http://127.0.0.1:0",
            "raftwire.initial-members=http://127.0.0.1:0",
            "raftwire.exit-on-termination=false");
  }

  @Test
  void withoutAStateMachineThereIsNoMember() {
    application().run(context -> assertThat(context).doesNotHaveBean(RaftwireLifecycle.class));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          directory=                   | directory          | not set
          directory=pom.xml            | directory          | a file
          url=                         | url                | not set
          url=localhost:7081           | url                | localhost:7081
          url=https://127.0.0.1:0      | secret-file        | not set
          initial-members=             | initial-members    | not set
          initial-members=1=http://a:1 | initial-members    | 1=http://a:1
          listen-url=ftp://a:1         | listen-url         | ftp://a:1
          ssl-bundle=absent            | ssl-bundle         | absent
          election-timeout=150ms       | election-timeout   | a multiple of the heartbeat
          heartbeat-interval=0         | heartbeat-interval | 1 ms to 1 day
          max-log-size=1KB             | max-log-size       | 1024B
          max-command-size=3GB         | max-command-size   | 3221225472B
          max-command-size=1GB         | max-command-size   | 14680064
          application-version=-1       | application-version| at least 0
          priority=-1                  | priority           | at least 0
          feed-retention=-1s           | feed-retention     | PT-1S
          groups=-1                    | groups             | at least 0
          groups=2                     | groups             | StateMachine bean
          zone=a                       | zone               | StateMachine bean
          client-port.url=localhost:6081 | client-port.url  | localhost:6081
          client-port.url=https://a:1  | client-port.secret-file | not set
          client-port.ssl-bundle=absent | client-port.url   | not set
          client-port.secret-file=absent | client-port.url  | not set
          client-port.listen-url=http://a:1 | client-port.url | not set
          client-port.max-request-size=0 | client-port.max-request-size | at least 1B
          observations=true            | observations       | ObservationRegistry
          """)
  void aWrongPropertyIsNamed(String setting, String property, String problem) {
    application()
        .withBean(Sum.class)
        .withPropertyValues("raftwire." + setting)
        .run(
            context ->
                assertThat(analyze(context.getStartupFailure()))
                    .contains("raftwire." + property + " is invalid", problem));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS) // It has no such names.
  void aDirectoryThatEndsWithASpaceIsRefusedUnlessItHasTheData() throws IOException {
    Path spaced = directory.resolve("volume ");
    ApplicationContextRunner member = application().withBean(Sum.class);
    ApplicationContextRunner typo = withUntrimmed(member, "directory", spaced.toString());
    typo.run(
        context ->
            assertThat(analyze(context.getStartupFailure()))
                .contains("raftwire.directory is invalid", "white space"));
    assertThat(spaced).doesNotExist();

    Path clean = directory.resolve("volume");
    withUntrimmed(member, "directory", clean.toString())
        .run(context -> assertThat(context).hasNotFailed());
    Files.move(clean, spaced);
    typo.run(context -> assertThat(context).hasNotFailed());
    assertThat(clean).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"url", "initial-members", "client.urls"})
  void aListOfUrlsMayHaveEmptyItems(String property) {
    withUntrimmed(application(), property, ", http://127.0.0.1:0 ,")
        .withConfiguration(AutoConfigurations.of(RaftwireClientAutoConfiguration.class))
        .withBean(Sum.class)
        .run(context -> assertThat(context).hasNotFailed());
  }

  // Unlike a file of properties, withPropertyValues trims each value.
  private static ApplicationContextRunner withUntrimmed(
      ApplicationContextRunner runner, String property, String value) {
    var source = new MapPropertySource("file", Map.of("raftwire." + property, value));
    return runner.withInitializer(
        context -> context.getEnvironment().getPropertySources().addFirst(source));
  }

  @ParameterizedTest
  @CsvSource({"zone, eu/1", "dead-host-timeout, 0ms", "priority, -1", "learner, true"})
  void aWrongPropertyOfAHostIsNamed(String property, String value) {
    application()
        .withUserConfiguration(Sums.class)
        .withPropertyValues("raftwire." + property + "=" + value)
        .run(
            context ->
                assertThat(analyze(context.getStartupFailure()))
                    .contains("raftwire." + property + " is invalid"));
  }

  @Test
  @Tag("long")
  void aHostIsReadyWhileANewGroupWaitsForAnotherHost(@TempDir Path root) throws IOException {
    List<String> urls =
        Fixtures.freePorts(3).stream().map(port -> "http://127.0.0.1:" + port).toList();
    List<RaftHost<?, ?, ?>> hosts = new ArrayList<>();
    IntConsumer start =
        n -> {
          RaftHost<?, ?, ?> host =
              RaftHost.builder(group -> new Sum(), Codec.LONG, Codec.LONG)
                  .directory(root.resolve("host-" + n))
                  .url(urls.get(n))
                  .initialMembers(String.join(",", urls))
                  .transport(HttpMultiplexTransport::create)
                  .build();
          hosts.add(host);
          host.start().block();
        };
    try {
      IntStream.range(0, 3).forEach(start);
      hosts.get(0).found().retryWhen(AFTER_PAUSE).block();
      eventually().until(() -> hosts.stream().allMatch(RaftHost::isReady));
      hosts.get(0).stop().then(hosts.get(2).stop()).block();
      application()
          .withUserConfiguration(Sums.class)
          .withPropertyValues(
              "raftwire.groups=1",
              "raftwire.zone=eu-1a",
              "raftwire.directory=" + root.resolve("host-0"),
              "raftwire.url=" + urls.get(0),
              "raftwire.initial-members=" + String.join(",", urls))
          .run(
              context -> {
                RaftHost<?, ?, ?> host = context.getBean(RaftHost.class);
                ApplicationAvailability state = started(context);
                eventually().until(() -> isReady(state));
                assertThat(host.catalog().placements()).isEmpty();
                assertThat(host.catalog().zones()).containsEntry(host.id(), "eu-1a");

                start.accept(2);
                eventually().until(() -> host.catalog().placements().containsKey(0L));
              });
    } finally {
      hosts.forEach(host -> host.kill().block());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @SuppressWarnings("unchecked")
  void aPropertyRetainsCommandsForFeeds(boolean retained) {
    RaftwireCustomizer compactsAll =
        new RaftwireCustomizer() {
          @Override
          public void node(RaftNodeBuilder<?, ?, ?> builder) {
            builder.snapshotCatchUpEntries(0);
          }
        };
    application()
        .withBean(Sum.class)
        .withBean(RaftwireCustomizer.class, () -> compactsAll)
        .withUserConfiguration(OnTestMember.class)
        .withPropertyValues(
            "raftwire.request-timeout=1m", "raftwire.feed-retention=" + (retained ? "1h" : "0"))
        .run(
            context -> {
              RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
              for (long amount = 1; amount <= 3; amount++) {
                node.propose(amount).then(node.snapshot()).block();
              }
              if (retained) {
                assertThat(node.applied(1).blockFirst().command()).contains(1L);
              } else {
                assertThatThrownBy(node.applied(1)::blockFirst)
                    .isInstanceOf(CompactedException.class);
              }
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @SuppressWarnings("unchecked")
  void aPropertyLetsTheClientPortServeFeeds(boolean allowed) {
    String url = "http://127.0.0.1:" + Fixtures.freePorts(1).get(0);
    application()
        .withBean(Sum.class)
        .withPropertyValues("raftwire.client-port.url=" + url, "raftwire.request-timeout=1m")
        .withPropertyValues(
            allowed ? new String[] {"raftwire.client-port.allow-feeds=true"} : new String[0])
        .run(
            context -> {
              RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
              node.found().then(node.propose(5L)).block();
              URL feed = URI.create(url + "/groups/0/applied?from=1").toURL();
              var connection = (HttpURLConnection) feed.openConnection();
              assertThat(connection.getResponseCode()).isEqualTo(allowed ? 200 : 403);
              connection.disconnect();
            });
  }

  @ParameterizedTest
  @ValueSource(classes = {Sum.class, Sums.class})
  void aTakenPortIsNamed(Class<?> bean) throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      application()
          .withUserConfiguration(bean)
          .withPropertyValues("raftwire.url=" + url, "raftwire.initial-members=" + url)
          .run(
              context ->
                  assertThat(analyze(context.getStartupFailure()))
                      .contains("raftwire.url is invalid: cannot listen on " + url));
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Sum.class, Sums.class})
  void aTakenClientPortIsNamed(Class<?> bean) throws IOException {
    try (ServerSocket taken = new ServerSocket(0)) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      application()
          .withUserConfiguration(bean)
          .withPropertyValues("raftwire.client-port.url=" + url)
          .run(
              context ->
                  assertThat(analyze(context.getStartupFailure()))
                      .contains("raftwire.client-port.url is invalid: cannot listen on " + url));
    }
  }

  @Test
  void aHandleFromBeforeTheStartFollowsRestartsAndItsWatchesAndFeedsFailFirst() {
    application()
        .withUserConfiguration(JobQueue.Factory.class, EarlyHandle.class, OnTestMember.class)
        .withPropertyValues("raftwire.groups=1", "raftwire.request-timeout=1m")
        .run(
            context -> {
              var jobs = context.getBean(EarlyHandle.class).jobs;
              for (int size = 1; size <= 2; size++) {
                assertThat(jobs.propose(new JobQueue.Add("a")).block()).isEqualTo("a");
                assertThat(jobs.read(new JobQueue.Size()).block()).isEqualTo(size);
                var watch = jobs.watch(new JobQueue.Size()).then().toFuture();
                var feed = jobs.applied(1).then().toFuture();
                context.stop();
                assertThatThrownBy(watch::get).hasMessageContaining("the application is stopping");
                assertThatThrownBy(feed::get).hasMessageContaining("the application is stopping");
                context.start();
              }
            });
  }

  @Test
  void aStateThatJsonCannotRestoreFailsTheStartOfAHost() {
    application()
        .withUserConfiguration(Untyped.class)
        .run(context -> assertThat(analyze(context.getStartupFailure())).contains("state[]"));
  }

  @Test
  void aMisspelledPropertyIsNamed() {
    application()
        .withBean(Sum.class)
        .withPropertyValues("raftwire.cluster-nmae=a")
        .run(
            context ->
                assertThat(context).getFailure().hasStackTraceContaining("raftwire.cluster-nmae"));
  }

  @Test
  void aStateMachineAndAFactoryAreRefused() {
    application()
        .withBean(Sum.class)
        .withUserConfiguration(Sums.class)
        .run(context -> assertThat(analyze(context.getStartupFailure())).contains("both"));
  }

  @Test
  void unknownTypeArgumentsAreRefused() {
    application()
        .withBean("raw", Echo.class)
        .run(context -> assertThat(analyze(context.getStartupFailure())).contains("'raw'"));
  }

  @Test
  @SuppressWarnings("unchecked")
  void theProbesFollowTheNodeAndTheApplication() {
    application()
        .withBean(Sum.class)
        .run(
            context -> {
              RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
              node.found().block();
              ApplicationAvailability state = started(context);
              eventually().until(() -> isReady(state));
              AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
              assertThat(isReady(state)).isFalse();
              AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
              assertThat(state.getLivenessState()).isEqualTo(LivenessState.CORRECT);

              assertThat(node.propose(1L).block()).isEqualTo(1);
              assertThatThrownBy(node.propose(Long.MAX_VALUE)::block)
                  .isInstanceOf(RequestException.class);
              eventually().until(() -> state.getLivenessState() == LivenessState.BROKEN);
              assertThat(isReady(state)).isFalse();
            });
  }

  @ParameterizedTest
  @ValueSource(classes = {Sum.class, Sums.class})
  void aMemberIsLiveButNotReadyUntilItsClusterIsFounded(Class<?> bean) {
    application()
        .withPropertyValues(groups(bean))
        .withUserConfiguration(bean)
        .run(
            context -> {
              ApplicationAvailability state = started(context);
              assertThat(isReady(state)).isFalse();
              assertThat(state.getLivenessState()).isEqualTo(LivenessState.CORRECT);
              assertThat(context.getBean(LocalMember.class).report().get())
                  .containsKey("id")
                  .doesNotContainKey("leader");

              Mono<?> founding =
                  bean == Sums.class
                      ? context.getBean(RaftHost.class).found()
                      : context.getBean(RaftNode.class).found();
              founding.block();
              eventually().until(() -> isReady(state));
            });
  }

  @Test
  @SuppressWarnings("unchecked")
  void aFactoryGivesAHostWhoseGroupsSurviveARestart() throws IOException {
    String url = "http://127.0.0.1:" + Fixtures.freePorts(1).get(0);
    for (long sum : new long[] {5, 10}) {
      application()
          .withUserConfiguration(Sums.class)
          .withPropertyValues(
              "raftwire.groups=2", "raftwire.url=" + url, "raftwire.initial-members=" + url)
          .run(
              context -> {
                RaftHost<Long, Long, Sum> host = context.getBean(RaftHost.class);
                if (sum == 5) {
                  host.found().block();
                }
                ApplicationAvailability state = started(context);
                eventually().until(() -> isReady(state));
                assertThat(host.replica(1).orElseThrow().propose(5L).block()).isEqualTo(sum);
                assertThat(host.admin().group(1).block().members().block().group()).isEqualTo(1);
                host.stopGroup(0).block();
                assertThat(isReady(state)).isTrue();
                assertThat(context.getBean(LocalMember.class).report().get())
                    .containsEntry("storedGroups", 2)
                    .containsEntry("runningGroups", 1);
              });
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void aGenericStateMachineGetsJsonOfItsDeclaredTypes() {
    application()
        .withUserConfiguration(Points.class, OnTestMember.class)
        .run(
            context -> {
              RaftNode<List<Point>, List<Point>, ?> node = context.getBean(RaftNode.class);
              // The second result is decoded from the stored one.
              for (int i = 0; i < 2; i++) {
                assertThat(node.propose("once", List.of(new Point(1))).block())
                    .containsExactly(new Point(1));
              }
            });
  }

  @Test
  @SuppressWarnings("unchecked")
  void codecAndCustomizerBeansApply() {
    application()
        .withBean(Sum.class)
        .withUserConfiguration(EightBytes.class, OnTestMember.class)
        .run(
            context -> {
              RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
              // In JSON, it would be one byte.
              assertThatThrownBy(node.propose(1L)::block)
                  .isInstanceOf(IllegalArgumentException.class)
                  .hasMessageContaining("8");
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @SuppressWarnings("unchecked")
  void aPropertyTurnsOnObservations(boolean enabled) {
    List<Observation.Context> observed = new CopyOnWriteArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(observed::add);
    application()
        .withBean(Sum.class)
        .withBean(ObservationRegistry.class, () -> registry)
        .withPropertyValues(enabled ? new String[] {"raftwire.observations=true"} : new String[0])
        .run(
            context -> {
              RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
              node.found().then(node.propose(1L)).block();
              assertThat(observed.isEmpty()).isEqualTo(!enabled);
            });
  }

  @Test
  @SuppressWarnings("unchecked")
  void aTestMemberOverridesTheDeploymentAndDeletesItsDirectory() {
    AtomicReference<Path> temporary = new AtomicReference<>();
    application()
        .withUserConfiguration(Sums.class, OnTestMember.class)
        .withPropertyValues(
            "raftwire.groups=1", "raftwire.ssl-bundle=absent", "raftwire.listen-url=https://a:1")
        .run(
            context -> {
              RaftHost<Long, Long, Sum> host = context.getBean(RaftHost.class);
              assertThat(host.replica(0).orElseThrow().propose(5L).block()).isEqualTo(5);
              temporary.set(Path.of(context.getBean(RaftwireProperties.class).directory()));
              assertThat(temporary.get()).isNotEmptyDirectory();
            });
    assertThat(temporary.get()).doesNotExist();
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(classes = {Sum.class, SumMethod.class})
  @SuppressWarnings("unchecked")
  void aNodeStartsAgainWithANewStateMachine(Class<?> bean) {
    application()
        .withUserConfiguration(bean, OnTestMember.class)
        .withPropertyValues("raftwire.request-timeout=1m")
        .run(
            context -> {
              RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
              ApplicationAvailability state = started(context);
              for (long sum = 5; sum <= 15; sum += 5) {
                assertThat(node.propose(5L).block()).isEqualTo(sum);
                context.stop();
                assertThat(isReady(state)).isFalse();
                assertThatThrownBy(node.propose(1L)::block).isInstanceOf(RequestException.class);
                context.start();
                eventually().until(() -> isReady(state));
              }
              assertThat(state.getLivenessState()).isEqualTo(LivenessState.CORRECT);

              node.kill().block();
              eventually().until(() -> state.getLivenessState() == LivenessState.BROKEN);
            });
  }

  @Test
  void aUsedStateMachineIsNotStartedAgain() {
    Sum only = new Sum();
    application()
        .withBean("only", Sum.class, () -> only)
        .run(
            context -> {
              context.stop();
              assertThat(analyze(catchThrowable(context::start)))
                  .contains("'only' has only one instance");
            });
  }

  @Test
  @SuppressWarnings("unchecked")
  void aHostFailsItsWatchesAndFeedsFirstAndStartsAgain() {
    application()
        .withUserConfiguration(Sums.class, OnTestMember.class)
        .withPropertyValues("raftwire.groups=1", "raftwire.request-timeout=1m")
        .run(
            context -> {
              RaftHost<Long, Long, Sum> host = context.getBean(RaftHost.class);
              ApplicationAvailability state = started(context);
              RaftNode<Long, Long, Sum> node = host.replica(0).orElseThrow();
              assertThat(node.propose(5L).block()).isEqualTo(5);
              var watches =
                  Stream.of(node, host.replicas().get(0L), host.startGroup(0).block())
                      .map(same -> assertThat(same).isEqualTo(node).actual())
                      .flatMap(same -> Stream.of(same.watch(Sum::value), same.applied(1)))
                      .map(flux -> flux.then().toFuture())
                      .toList();

              context.stop();
              for (var watch : watches) {
                assertThatThrownBy(watch::get).hasMessageContaining("the application is stopping");
              }

              context.start();
              eventually().until(() -> isReady(state));
              assertThat(host.replica(0).orElseThrow().watch(Sum::value).blockFirst()).isEqualTo(5);
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @SuppressWarnings("unchecked")
  void onlyATestMemberFollowsAClockBean(boolean test) {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2100-01-01T00:00:00Z"));
    (test ? application().withUserConfiguration(OnTestMember.class) : application())
        .withBean(Time.class)
        .withBean(InstantSource.class, () -> now::get)
        .withPropertyValues("raftwire.request-timeout=1m")
        .run(
            context -> {
              RaftNode<Long, Instant, Time> node = context.getBean(RaftNode.class);
              node.found().block();
              for (int day = 0; day < 2; day++) {
                now.set(now.get().plus(Duration.ofDays(1)));
                assertThat(now.get().equals(node.propose(0L).block())).isEqualTo(test);
              }
            });
  }

  /** Returns the property that gives a host one group, and is valid for a node. */
  private static String groups(Class<?> bean) {
    return "raftwire.groups=" + (bean == Sums.class ? 1 : 0);
  }

  private static String analyze(Throwable failure) {
    return new RaftwireFailureAnalyzer().analyze(failure).getDescription();
  }

  /** Publishes what a {@code SpringApplication} does after its start. */
  private static ApplicationAvailability started(ApplicationContext context) {
    AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
    AvailabilityChangeEvent.publish(context, ReadinessState.ACCEPTING_TRAFFIC);
    return context.getBean(ApplicationAvailability.class);
  }

  private static boolean isReady(ApplicationAvailability state) {
    return state.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
  }

  record Point(int x) {}

  static final class Echo<T> implements StateMachine<T, T> {
    @Override
    public T apply(T command, Context context) {
      return command;
    }

    @Override
    public SnapshotWriter snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(Path file) {}
  }

  static final class Time implements StateMachine<Long, Instant> {
    @Override
    public Instant apply(Long command, Context context) {
      return context.time();
    }

    @Override
    public SnapshotWriter snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(Path file) {}
  }

  @Configuration
  static class SumMethod {
    @Bean
    Sum sum() {
      return new Sum();
    }
  }

  @AutoConfigureTestMember
  static class OnTestMember {}

  static class EarlyHandle {
    final RaftGroup<JobQueue.Command, String, JobQueue.Size, Integer> jobs;

    EarlyHandle(RaftHost<JobQueue.Command, String, JobQueue> host) {
      jobs = host.group(0);
      assertThatThrownBy(jobs.read(new JobQueue.Size())::block)
          .isInstanceOfSatisfying(
              RequestException.class,
              e -> assertThat(e.reason()).isEqualTo(RequestException.Reason.NOT_RUNNING));
    }
  }

  static class Untyped {
    @Bean
    StateMachineFactory<JsonStateMachineTest.Machine<List<Object>>> factory() {
      return group -> new JsonStateMachineTest.Machine<List<Object>>(List.of()) {};
    }
  }

  static class Points {
    @Bean
    Echo<List<Point>> points() {
      return new Echo<>();
    }
  }

  static class Sums {
    @Bean
    StateMachineFactory<Sum> factory() {
      return group -> new Sum();
    }
  }

  static class EightBytes implements RaftwireCustomizer {
    @Bean
    Codec<Long> codec() {
      return Codec.LONG;
    }

    @Override
    public void node(RaftNodeBuilder<?, ?, ?> builder) {
      builder.maxCommandBytes(7);
    }
  }
}
