// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.NOT_RUNNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrl;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

class NodeLifecycleTest extends ClusterFixture {

  @Test
  void anExceptionFromApplyStopsThatMemberOnly() {
    cluster.start(3);
    RuntimeException fault = new UncheckedIOException(new IOException("No space left on device"));
    cluster.stateMachine(3).beforeApply =
        () -> {
          throw fault;
        };
    Mono<Void> applied = Mono.fromFuture(node(3).applied().then().toFuture());

    RequestException failure = assertFails(node(3).propose(100L), NOT_RUNNING);

    assertThat(failure.isIndeterminate()).isTrue();
    assertThat(failure).hasRootCause(fault.getCause());
    assertFails(node(3).onTermination()).hasRootCause(fault.getCause());
    assertFails(applied).hasRootCause(fault.getCause());
    assertFails(node(3).read(ReadConsistency.STALE, Sum::value), NOT_RUNNING);
    assertThat(add(1, 1)).isEqualTo(101);
    assertThat(cluster.stateMachine(3).applyCalls).isEqualTo(1);

    cluster.restart(3);
    assertThat(read(3)).isEqualTo(101);
  }

  @Test
  void stopWaitsForTheStateMachineWhichThenGetsNoMoreCalls() {
    kind = Sum.Kind.DURABLE;
    cluster.start(1);
    Sum.Durable sum = (Sum.Durable) cluster.stateMachine(1);
    sum.beforeApply = gate::await;
    CompletableFuture<Long> succeeded =
        Flux.range(0, 200)
            .flatMap(each -> node(1).propose(1L).onErrorComplete())
            .count()
            .toFuture();
    await(() -> sum.applyCalls == 1);

    StepVerifier.create(node(1).stop())
        .expectSubscription()
        .expectNoEvent(Duration.ofMillis(50))
        .then(gate::countDown)
        .expectComplete()
        .verify(WAIT);

    long calls = sum.applyCalls;
    assertThat(sum.closed).isTrue();
    assertThat(succeeded.join()).isLessThanOrEqualTo(calls);
    cluster.restart(1);
    assertThat(read(1)).isGreaterThanOrEqualTo(calls);
    assertThat(sum.applyCalls).isEqualTo(calls);
  }

  @Test
  void requestsFailAtOnceBeforeTheStartAndAfterTheStop() {
    cluster.start(1);
    RaftNode<Long, Long, Sum> node = cluster.create(1, builder -> {});
    assertNotRunning(node);

    assertThat(get(node.start().then(node.propose(1L)))).isEqualTo(1);
    get(node.stop());

    assertNotRunning(node);
    get(Mono.when(node.statuses(), node.applied(), node.onTermination(), node.stop(), node.kill()));
    assertThat(node.status().isLeader()).isFalse();
  }

  private static void assertNotRunning(RaftNode<Long, Long, Sum> node) {
    for (Mono<?> request :
        List.of(
            node.propose(1L),
            node.read(Sum::value),
            node.read(ReadConsistency.STALE, Sum::value),
            node.readIndex(),
            node.awaitApplied(Long.MAX_VALUE),
            node.snapshot(),
            node.membership().remove(id(9)))) {
      assertThat(assertFails(request, NOT_RUNNING).isIndeterminate()).isFalse();
    }
  }

  @Test
  void stopReleasesANodeThatStillWaitsForItsCluster() {
    cluster.start(1).stop(1);
    RaftNode<Long, Long, Sum> joining = cluster.create(2, builder -> {});
    Mono<Void> start = Mono.fromFuture(joining.start().toFuture());

    get(joining.stop());

    get(start.onErrorComplete());
    cluster.restart(1);
    cluster.restart(2);
    assertThat(add(2, 1)).isEqualTo(1);
  }

  /** The steps are two transports, and the control requests between them. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
  @Tag("long")
  void aKillDuringTheJoinLeavesNothingOpen(int step) {
    MemoryNetwork network = new MemoryNetwork();
    cluster.configure((id, builder) -> builder.transport(network)).start(1);
    AtomicInteger steps = new AtomicInteger();
    List<RaftTransport> created = new CopyOnWriteArrayList<>();
    Set<RaftTransport> stopped = ConcurrentHashMap.newKeySet();
    TransportFactory killing =
        new TransportFactory() {
          @Override
          public RaftTransport create(Context context) {
            RaftTransport transport = network.create(context);
            created.add(transport);
            if (steps.incrementAndGet() == step || created.size() == 2) {
              node(2).kill().subscribe();
            }
            return onStop(transport, () -> stopped.add(transport));
          }

          @Override
          public Flux<ByteString> request(PeerUrl url, ByteString request) {
            if (steps.incrementAndGet() == step) {
              node(2).kill().subscribe();
            }
            return network.request(url, request);
          }
        };

    assertFails(cluster.create(2, builder -> builder.transport(killing)).start(), NOT_RUNNING);

    get(node(2).onTermination());
    assertThat(stopped).containsExactlyInAnyOrderElementsOf(created);
    cluster.restart(2);
    assertThat(add(2, 1)).isEqualTo(1);
  }

  private static RaftTransport onStop(RaftTransport real, Runnable action) {
    return (RaftTransport)
        Proxy.newProxyInstance(
            RaftTransport.class.getClassLoader(),
            new Class<?>[] {RaftTransport.class},
            (proxy, method, arguments) ->
                method.getName().equals("stop")
                    ? real.stop().doOnSuccess(done -> action.run())
                    : method.invoke(real, arguments));
  }

  @Test
  void resultsArriveOnAThreadThatRefusesToBlock() {
    cluster.start(1);
    RaftNode<Long, Long, Sum> node = node(1);

    for (Mono<?> request : List.of(node.propose(1L), node.read(Sum::value), node.readIndex())) {
      String thread = get(request.map(result -> Thread.currentThread().getName()));
      assertThat(thread).startsWith("raftwire-results");
    }
    assertFails(node.propose(1L).map(sum -> node.propose(1L).block()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("blocking");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void threadsExitAfterTheNodeHasTerminated(boolean clean) {
    cluster.start(1);
    get(cluster.create(0xabc, builder -> {}).start());
    get(node(0xabc).propose(1L).then(node(0xabc).snapshot()));
    assertThat(hasThread("-abc")).isTrue();

    get(clean ? node(0xabc).stop() : node(0xabc).kill());

    await(() -> !hasThread("-abc"));
  }

  private static boolean hasThread(String suffix) {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().endsWith(suffix));
  }

  @Test
  void theBuilderNamesAnInvalidValue() {
    assertInvalid(builder -> builder.initialMembers("1=http://a:1,http://b:1"), "an id for each");
    assertInvalid(builder -> builder.initialMembers("1=http://a:1,1=http://b:1"), "each id once");
    assertInvalid(builder -> builder.initialMembers("1=http://a:1,2=http://a:1"), "each URL once");
    assertInvalid(builder -> builder.initialMembers("2=http://a:1"), "url: ");
    assertInvalid(builder -> builder.initialMembers(Map.of()), "url: ");
    assertInvalid(builder -> builder.join("http://b:1"), "join");
    assertInvalid(builder -> builder.electionTimeout(Duration.ofMillis(250)), "electionTimeout");
    assertInvalid(builder -> builder.requestTimeout(Duration.ZERO), "requestTimeout: PT0S");
    assertInvalid(builder -> builder.priority(-1), "priority: -1");
    assertInvalid(builder -> builder.retainedRequestIds(1_000_001), "retainedRequestIds: 1000001");
    assertInvalid(builder -> builder.applicationVersion(-1), "applicationVersion: -1");
    assertInvalid(builder -> builder.maxCommandBytes(0), "maxCommandBytes: 0");
    // A member with a small heap would stop replicating at such a command.
    assertInvalid(builder -> builder.maxCommandBytes((14 << 20) + 1), "maxCommandBytes: 14680065");
  }

  private void assertInvalid(Consumer<RaftNodeBuilder<Long, Long, Sum>> change, String message) {
    RaftNodeBuilder<Long, Long, Sum> builder =
        RaftNode.builder(id(1), new Sum(), Codec.LONG, Codec.LONG)
            .directory(cluster.directory(1))
            .initialMembers("1=http://a:1")
            .transport(new MemoryNetwork());
    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> {
              change.accept(builder);
              builder.build();
            })
        .withMessageContaining(message);
  }
}
