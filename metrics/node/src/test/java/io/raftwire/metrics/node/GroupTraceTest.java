// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import brave.Tracing;
import brave.handler.MutableSpan;
import brave.handler.SpanHandler;
import brave.propagation.TraceContext;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationHandler.FirstMatchingCompositeObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.brave.bridge.BraveCurrentTraceContext;
import io.micrometer.tracing.brave.bridge.BravePropagator;
import io.micrometer.tracing.brave.bridge.BraveTracer;
import io.micrometer.tracing.brave.bridge.W3CPropagation;
import io.micrometer.tracing.handler.DefaultTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingReceiverTracingObservationHandler;
import io.micrometer.tracing.handler.PropagatingSenderTracingObservationHandler;
import io.micrometer.tracing.handler.TracingObservationHandler.TracingContext;
import io.raftwire.group.GroupConnector;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.raft.client.RaftGroup;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/** Follows requests with Brave. Each host and the client have a tracer of their own. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupTraceTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final String PARENT = "micrometer.observation";
  private static final List<String> COMMAND =
      List.of(
          "client: call command",
          "host 5: serve command",
          "host 5: call command",
          "replica: serve command",
          "replica: raftwire.propose");

  private final Queue<MutableSpan> spans = new ConcurrentLinkedQueue<>();
  private final List<Tracing> tracers = new ArrayList<>();
  private final List<ObservationRegistry> hosts =
      Stream.of("replica", "replica", "replica", "host 4", "host 5").map(this::tracer).toList();
  private final ObservationRegistry application = tracer("client");
  private FiveHosts cluster;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster =
        new FiveHosts(
            directory,
            (host, id) ->
                host.recorder(
                    RaftwireMetrics.ofHost(new SimpleMeterRegistry(), hosts.get(id - 1))));
    cluster.start();
  }

  @AfterAll
  void stop() {
    cluster.close();
    tracers.forEach(Tracing::close);
  }

  @Test
  void concurrentCommandsOfANewClientEachHaveTheirOwnTrace() {
    RaftGroup<String, String, String, String> group = group(connector(application));

    List<Observation> callers =
        Flux.range(0, 50)
            .flatMap(n -> call(application, group.propose("a")))
            .collectList()
            .block(PATIENCE);

    for (Observation caller : callers) {
      assertThat(path(caller, "raftwire.propose")).isEqualTo(COMMAND);
    }
    assertThat(spans).noneMatch(span -> span.name().contains("ping"));
  }

  @Test
  void aQueryContinuesToTheRead() {
    Observation caller = call(application, group(connector(application)).read("a")).block(PATIENCE);

    assertThat(path(caller, "raftwire.read"))
        .containsExactly(
            "client: call query",
            "host 5: serve query",
            "host 5: call query",
            "replica: serve query",
            "replica: raftwire.read");
  }

  @Test
  void theSpansOfAWatchEndWithItsFirstValue() {
    Observation caller = Observation.start("caller", application);
    Flux<String> values = group(connector(application)).watch("a");

    List<String> path =
        values
            .contextWrite(context -> context.put(PARENT, caller))
            .publishOn(Schedulers.boundedElastic())
            .map(value -> path(caller, "call watch"))
            .blockFirst(PATIENCE);

    assertThat(path).first().isEqualTo("client: call watch");
  }

  @Test
  void aHandleContinuesTheTraceWithAndWithoutALocalReplica() {
    Observation remote =
        call(hosts.get(3), cluster.hosts.get(3).group(FiveHosts.GROUP).propose("a"))
            .block(PATIENCE);
    Observation local =
        call(hosts.get(0), cluster.hosts.get(0).group(FiveHosts.GROUP).propose("a"))
            .block(PATIENCE);

    assertThat(path(remote, "raftwire.propose"))
        .containsExactly(
            "host 4: call command", "replica: serve command", "replica: raftwire.propose");
    assertThat(path(local, "raftwire.propose")).endsWith("replica: raftwire.propose");
  }

  @Test
  void aPlainHttpClientSendsItsTraceparent() throws Exception {
    String trace = "0af7651916cd43dd8448eb211c80319c";
    String parent = "b7ad6b7169203331";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(cluster.clientUrl + "/groups/7/commands"))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/octet-stream")
            .header("Traceparent", "00-" + trace + "-" + parent + "-01")
            .POST(HttpRequest.BodyPublishers.ofString("a"))
            .build();

    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());

    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(path(trace, parent, "raftwire.propose")).isEqualTo(COMMAND.subList(1, 5));
  }

  @Test
  void aFailureMarksEverySpanOfTheCommand() {
    Mono<String> rejected = group(connector(application)).propose("reject").onErrorComplete();
    String trace = context(call(application, rejected).block(PATIENCE)).traceId();

    assertThat(spans)
        .filteredOn(span -> span.traceId().equals(trace) && "command".equals(span.tag("kind")))
        .allMatch(span -> span.error() != null)
        .filteredOn(span -> "command_rejected".equals(span.tag("outcome")))
        .hasSize(4);
  }

  @Test
  void anAttemptAfterACancellationStaysInTheTrace() {
    GroupConnector real = connector(application);
    Sinks.Empty<Void> cancelled = Sinks.empty();
    AtomicBoolean first = new AtomicBoolean(true);
    GroupResponse refusal =
        GroupResponse.failure(GroupResponse.Status.NO_LEADER, false, "injected");
    RaftGroup<String, String, String, String> group =
        group(
            (url, request) ->
                request.kind() != GroupRequest.Kind.PING && first.getAndSet(false)
                    ? cancelled.asMono().thenMany(Flux.just(refusal))
                    : real.exchange(url, request));
    Observation caller = Observation.start("caller", application);

    group.propose("a").contextWrite(context -> context.put(PARENT, caller)).subscribe().dispose();
    cancelled.tryEmitEmpty().orThrow();

    assertThat(path(caller, "raftwire.propose")).isEqualTo(COMMAND);
    real.close().block(PATIENCE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aHandlerThatThrowsDoesNotAffectTheRequest(boolean atStart) {
    ObservationRegistry faulty = ObservationRegistry.create();
    faulty
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public boolean supportsContext(Observation.Context context) {
                return true;
              }

              @Override
              public void onStart(Observation.Context context) {
                if (atStart) {
                  throw new NoClassDefFoundError("injected");
                }
              }

              @Override
              public void onStop(Observation.Context context) {
                throw new NoClassDefFoundError("injected");
              }
            });

    assertThat(group(connector(faulty)).read("a").block(PATIENCE)).isEqualTo("a");
  }

  private RaftGroup<String, String, String, String> group(GroupConnector connector) {
    return cluster.client(cluster.clientUrl, connector).group(FiveHosts.GROUP);
  }

  private static GroupConnector connector(ObservationRegistry observations) {
    return RaftHttpConnector.builder().tracer(ClientTracer.of(observations)).build();
  }

  /** Runs a request in a new trace, and emits its root. */
  private static Mono<Observation> call(ObservationRegistry registry, Mono<?> request) {
    Observation caller = Observation.start("caller", registry);
    return request.contextWrite(context -> context.put(PARENT, caller)).thenReturn(caller);
  }

  private static io.micrometer.tracing.TraceContext context(Observation caller) {
    return caller
        .getContext()
        .<TracingContext>getRequired(TracingContext.class)
        .getSpan()
        .context();
  }

  private List<String> path(Observation caller, String last) {
    return path(context(caller).traceId(), context(caller).spanId(), last);
  }

  /** Waits for the finished spans from a root's child down to the one with a name. */
  private List<String> path(String trace, String root, String last) {
    return await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .until(() -> below(trace, root, last), path -> !path.isEmpty());
  }

  private List<String> below(String trace, String parent, String last) {
    for (MutableSpan span : spans) {
      if (span.traceId().equals(trace) && parent.equals(span.parentId())) {
        List<String> rest = below(trace, span.id(), last);
        if (!rest.isEmpty() || span.name().equals(last)) {
          return Stream.concat(
                  Stream.of(span.localServiceName() + ": " + span.name()), rest.stream())
              .toList();
        }
      }
    }
    return List.of();
  }

  private ObservationRegistry tracer(String process) {
    Tracing tracing =
        Tracing.newBuilder()
            .localServiceName(process)
            .traceId128Bit(true)
            .supportsJoin(false)
            .propagationFactory(new W3CPropagation())
            .addSpanHandler(
                new SpanHandler() {
                  @Override
                  public boolean end(TraceContext context, MutableSpan span, Cause cause) {
                    return spans.add(span);
                  }
                })
            .build();
    tracers.add(tracing);
    BraveTracer tracer =
        new BraveTracer(
            tracing.tracer(), new BraveCurrentTraceContext(tracing.currentTraceContext()));
    BravePropagator propagator = new BravePropagator(tracing);
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationHandler(
            new FirstMatchingCompositeObservationHandler(
                new PropagatingSenderTracingObservationHandler<>(tracer, propagator),
                new PropagatingReceiverTracingObservationHandler<>(tracer, propagator),
                new DefaultTracingObservationHandler(tracer)));
    return registry;
  }
}
