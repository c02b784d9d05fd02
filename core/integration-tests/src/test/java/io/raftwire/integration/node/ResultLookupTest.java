// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.PeerUrl;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

class ResultLookupTest extends ClusterFixture {

  private final AtomicInteger pending = new AtomicInteger();
  private final AtomicInteger peak = new AtomicInteger();
  private final Sinks.Empty<Void> saturated = Sinks.empty();

  private final TransportFactory unresponsive =
      new TransportFactory() {
        @Override
        public RaftTransport create(Context context) {
          return new MemoryNetwork().create(context);
        }

        @Override
        public Flux<ByteString> request(PeerUrl url, ByteString request) {
          // After two election timeouts, the node also sends hellos to its silent learner.
          if (!isLookup(request)) {
            return Flux.never();
          }
          return Flux.create(
              sink -> {
                if (peak.accumulateAndGet(pending.incrementAndGet(), Math::max) == 8) {
                  saturated.tryEmitEmpty();
                }
                sink.onCancel(pending::decrementAndGet);
              });
        }
      };

  private static boolean isLookup(ByteString request) {
    try {
      return ControlRequest.parseFrom(request).hasResultOf();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void fewLookupsRunAtATimeAndNoneOutlivesTheNode() {
    kind = Sum.Kind.EAGER;
    cluster.configure((id, builder) -> builder.transport(unresponsive)).start(1);
    get(node(1).membership().addLearner(id(2), cluster.urls(2)));
    Flux<Long> requests =
        Flux.range(0, 40).flatMap(i -> node(1).propose("id" + i, 1L).onErrorComplete());
    get(requests.then());
    cluster.kill(1);
    cluster.restart(1);

    CompletableFuture<Long> results = requests.count().toFuture();
    get(saturated.asMono());
    add(1, 1);
    cluster.stop(1);

    assertThat(get(Mono.fromFuture(results))).isZero();
    assertThat(peak).hasValue(8);
    assertThat(pending).hasValue(0);
  }

  @Test
  void waitingLookupsCountTowardsTheMemoryBudget() {
    kind = Sum.Kind.EAGER;
    cluster
        .configure(
            (id, builder) ->
                builder
                    .transport(unresponsive)
                    .memoryBytes(64 << 10)
                    .requestTimeout(Duration.ofHours(1)))
        .start(1);
    get(node(1).membership().addLearner(id(2), cluster.urls(2)));
    int ids = 200;
    get(Flux.range(0, ids).concatMap(i -> node(1).propose("id" + i, 1L)).then());
    cluster.kill(1);
    cluster.restart(1);

    List<Throwable> failures = new CopyOnWriteArrayList<>();
    for (int i = 0; i < ids && failures.isEmpty(); i++) {
      node(1).propose("id" + i, 1L).subscribe(null, failures::add);
      // Only the lookups accumulate, because this command follows the previous one.
      get(node(1).propose(1L).doOnError(failures::add).onErrorComplete());
    }

    assertThat(failures).first().hasFieldOrPropertyWithValue("reason", Reason.OVERLOADED);
    assertThat(pending.get()).isPositive();
  }
}
