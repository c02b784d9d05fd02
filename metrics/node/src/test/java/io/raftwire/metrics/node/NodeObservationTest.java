// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.metrics.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.common.KeyValue;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.raftwire.MemberId;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.multiplex.HttpMultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.RequestTracer;
import io.raftwire.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The observations of a real node, as its handlers receive them. */
class NodeObservationTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private final ObservationRegistry observations = ObservationRegistry.create();
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final Set<Object> parents = ConcurrentHashMap.newKeySet();
  private final Semaphore gate = new Semaphore(0);
  private volatile String throwsAt = "never";

  @TempDir Path directory;
  private RaftNode<Long, Long, Sum> node;

  @BeforeEach
  void start() {
    String url = Ports.freeUrl();
    node =
        RaftNode.builder(new Sum(), Codec.LONG, Codec.LONG)
            .directory(directory.resolve("node"))
            .url(url)
            .initialMembers(url)
            .transport(RaftHttpTransport.factory())
            .recorder(RaftwireMetrics.of(new SimpleMeterRegistry(), observations))
            .build();
    // After the recorder was created, as a framework may do.
    observations.observationConfig().observationHandler(new Handler());
    get(node.start().then(node.found()));
  }

  @AfterEach
  void stop() {
    gate.release();
    get(node.kill());
  }

  @Test
  void requestsAreChildrenOfTheObservationInTheContext() {
    Observation parent = Observation.createNotStarted("caller", observations);

    get(
        node.propose(1L)
            .then(node.read(ReadConsistency.LINEARIZABLE, sum -> sum.total))
            .thenMany(node.proposeAll(Flux.just(1L)))
            .then()
            .contextWrite(context -> context.put("micrometer.observation", parent)));

    assertThat(calls)
        .containsExactly(
            "start raftwire.propose",
            "commit",
            "apply",
            "stop success",
            "start raftwire.read",
            "apply",
            "stop linearizable success",
            "start raftwire.propose",
            "commit",
            "apply",
            "stop success");
    assertThat(parents).containsExactly(parent);
  }

  @Test
  void withoutOneInTheContextTheParentIsTheThreadsObservation() {
    Observation parent = Observation.createNotStarted("caller", observations);
    parent.observe(() -> assertThat(get(node.propose(1L))).isEqualTo(1));

    assertThat(parents).containsExactly(parent);
  }

  @Test
  void aRepeatedRequestIdIsCommittedButNotApplied() {
    get(node.propose("id", 1L).then(node.propose("id", 1L)));

    assertThat(calls)
        .containsExactly(
            "start raftwire.propose",
            "commit",
            "apply",
            "stop success",
            "start raftwire.propose",
            "commit",
            "stop success");
  }

  @Test
  void errorsEndTheObservationWithABoundedOutcome() {
    assertThatThrownBy(() -> get(node.propose(-1L))).isInstanceOf(CommandRejectedException.class);
    assertThatThrownBy(() -> get(node.read(ReadConsistency.STALE, sum -> 1 / sum.total)))
        .isInstanceOf(ArithmeticException.class);
    get(node.stop());
    assertThatThrownBy(() -> get(node.propose(1L))).isInstanceOf(RequestException.class);

    assertThat(calls)
        .containsExactly(
            "start raftwire.propose",
            "commit",
            "apply",
            "error CommandRejectedException",
            "stop rejected",
            "start raftwire.read",
            "apply",
            "error ArithmeticException",
            "stop stale error",
            "start raftwire.propose",
            "error RequestException",
            "stop not_running");
  }

  @Test
  void aResubscriptionReceivesTheRemainingEventsOfTheSameCommand() {
    Mono<Long> proposal = node.propose(Sum.WAITS);
    cancelOnceCommitted(proposal);

    var second = proposal.toFuture();
    gate.release();

    assertThat(get(Mono.fromFuture(second))).isEqualTo(Sum.WAITS);
    assertThat(calls)
        .containsExactly(
            "start raftwire.propose",
            "commit",
            "stop cancelled",
            "start raftwire.propose",
            "apply",
            "stop success");
  }

  @Test
  void aCancelledObservationReceivesNoFurtherEvents() {
    cancelOnceCommitted(node.propose(Sum.WAITS));
    gate.release();
    get(node.readIndex().flatMap(node::awaitApplied));

    assertThat(calls).containsExactly("start raftwire.propose", "commit", "stop cancelled");
  }

  @Test
  void aCancellationAfterTheResultIsASuccess() {
    get(node.propose(1L).flux().take(1).then());

    assertThat(calls).containsExactly("start raftwire.propose", "commit", "apply", "stop success");
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "commit", "apply", "error", "stop"})
  void aHandlerThatThrowsDoesNotAffectRequests(String call) {
    throwsAt = call;

    assertThatThrownBy(() -> get(node.propose(-1L))).isInstanceOf(CommandRejectedException.class);
    Long total = get(node.propose(2L).then(node.read(sum -> sum.total)));
    assertThat(total).isEqualTo(2);
    assertThat(calls).anyMatch(each -> each.startsWith(call));
    if (!call.equals("start")) {
      assertThat(calls).filteredOn(each -> each.startsWith("stop")).hasSize(3);
    }
  }

  @Test
  void theGroupsOfAHostAreObserved() {
    String url = Ports.freeUrl();
    RaftHost<Long, Long, Sum> host =
        RaftHost.builder(MemberId.of(1), group -> new Sum(), Codec.LONG, Codec.LONG)
            .directory(directory.resolve("host"))
            .url(url)
            .initialMembers(url)
            .transport(HttpMultiplexTransport::create)
            .recorder(RaftwireMetrics.ofHost(new SimpleMeterRegistry(), observations))
            .build();
    try {
      get(
          host.start()
              .then(host.found())
              .then(host.createGroup(7))
              .then(host.startGroup(7))
              .flatMap(group -> group.propose(1L)));
    } finally {
      get(host.kill());
    }

    assertThat(calls).containsExactly("start raftwire.propose", "commit", "apply", "stop success");
  }

  @Test
  void tracingIsOffByDefault() {
    assertThat(RaftwireMetrics.of(new SimpleMeterRegistry()).tracer()).isSameAs(RequestTracer.NONE);
    assertThat(RaftwireMetrics.ofHost(new SimpleMeterRegistry()).group(1).tracer())
        .isSameAs(RequestTracer.NONE);
  }

  private void cancelOnceCommitted(Mono<Long> proposal) {
    Disposable subscription = proposal.subscribe();
    await().atMost(PATIENCE).pollInterval(Duration.ofMillis(5)).until(gate::hasQueuedThreads);
    subscription.dispose();
  }

  private static <T> T get(Mono<T> result) {
    return result.block(PATIENCE);
  }

  private final class Handler implements ObservationHandler<Observation.Context> {

    @Override
    public boolean supportsContext(Observation.Context context) {
      return !"caller".equals(context.getName());
    }

    @Override
    public void onStart(Observation.Context context) {
      parents.add(context.getParentObservation() == null ? "none" : context.getParentObservation());
      add("start " + context.getName());
    }

    @Override
    public void onEvent(Observation.Event event, Observation.Context context) {
      add(event.getName());
    }

    @Override
    public void onError(Observation.Context context) {
      add("error " + context.getError().getClass().getSimpleName());
    }

    @Override
    public void onStop(Observation.Context context) {
      add(
          context.getAllKeyValues().stream()
              .map(KeyValue::getValue)
              .collect(Collectors.joining(" ", "stop ", "")));
    }

    private void add(String call) {
      calls.add(call);
      if (call.startsWith(throwsAt)) {
        throw new NoClassDefFoundError("injected");
      }
    }
  }

  private final class Sum implements StateMachine<Long, Long> {

    static final long WAITS = 1000;

    long total;

    @Override
    public Long apply(Long amount, Context context) throws InterruptedException {
      if (amount < 0) {
        throw new CommandRejectedException("negative");
      }
      if (amount == WAITS) {
        gate.acquire();
      }
      total += amount;
      return total;
    }

    @Override
    public SnapshotWriter snapshot() {
      String state = Long.toString(total);
      return target -> Files.writeString(target, state);
    }

    @Override
    public void restore(Path snapshot) {
      throw new UnsupportedOperationException("no test restarts a node");
    }
  }
}
