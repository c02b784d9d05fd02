// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.PeerUrl;
import io.raftwire.group.ClientPort;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupRequest.Kind;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupService;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testkit.GroupRequests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** The guide's recipe for waiting, in a client of five hosts. */
@Tag("long")
@Timeout(180)
class WaitingTest {

  private static final Codecs<String, Long, String, Long> CODECS =
      new Codecs<>(Codec.STRING, Codec.LONG, Codec.STRING, Codec.LONG);

  /** When the worker loses its host, after it has lost the race. */
  enum Loss {
    NEVER,
    WHILE_IT_WAITS,
    BEFORE_IT_GETS_THE_RESULT
  }

  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<PeerUrl, RaftHost<String, Long, Jobs>> hosts = new ConcurrentHashMap<>();
  private final Map<PeerUrl, GroupService> ports = new ConcurrentHashMap<>();
  private final AtomicBoolean killsAtNextResult = new AtomicBoolean();
  private volatile @Nullable PeerUrl foundNoJobAt;

  @TempDir private Path root;

  @AfterEach
  void killHosts() {
    get(Flux.fromIterable(hosts.values()).flatMap(RaftHost::kill).then());
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerThatLosesARaceGetsTheNextJobInItsSecondAttempt(Loss loss) {
    try (var client = start()) {
      RaftGroup<String, Long, String, Long> jobs = client.group(0);
      AtomicInteger attempts = new AtomicInteger();
      Mono<Long> fasterWorker =
          Mono.defer(() -> attempts.incrementAndGet() == 1 ? jobs.propose("take") : Mono.empty());
      Mono<Long> job =
          jobs.watch("size")
              .filter(size -> size > 0)
              .next()
              .delayUntil(size -> fasterWorker)
              .flatMap(size -> jobs.propose("take"))
              .retryWhen(Retry.indefinitely().filter(CommandRejectedException.class::isInstance))
              .cache();
      get(jobs.propose("put"));
      job.onErrorComplete().subscribe();
      await(() -> foundNoJobAt != null);

      if (loss == Loss.WHILE_IT_WAITS) {
        get(host(Objects.requireNonNull(foundNoJobAt)).kill());
      }
      killsAtNextResult.set(loss == Loss.BEFORE_IT_GETS_THE_RESULT);
      get(jobs.propose("put"));

      assertThat(get(job)).isEqualTo(1);
      assertThat(attempts).hasValue(2);
      assertThat(killsAtNextResult).isFalse();
      assertThat(get(jobs.read("size"))).isZero();
    }
  }

  @Test
  void aRejectionIsStoredUnderItsRequestId() {
    try (var client = start()) {
      RaftGroup<String, Long, String, Long> jobs = client.group(0);
      assertFails(jobs.propose("a", "take")).isInstanceOf(CommandRejectedException.class);
      get(jobs.propose("put"));

      assertFails(jobs.propose("a", "take")).isInstanceOf(CommandRejectedException.class);
      assertThat(get(jobs.propose("b", "take"))).isEqualTo(1);
    }
  }

  private RaftClient<String, Long, String, Long> start() {
    for (int id = 1; id <= 5; id++) {
      PeerUrl url = clientUrl(id);
      hosts.put(
          url,
          RaftHost.builder(id(id), group -> new Jobs(), CODECS)
              .directory(root.resolve("host-" + id))
              .url(HostFixture.url(id))
              .initialMembers(HostFixture.members(1, 2, 3, 4, 5))
              .transport(network::multiplex)
              .clientPort(
                  context -> {
                    ports.put(url, context.services().of("", null));
                    return Mono.just(new ClientPort.Listener(url, Mono.empty()));
                  })
              .heartbeatInterval(Duration.ofMillis(20))
              .electionTimeout(Duration.ofMillis(200))
              .requestTimeout(Duration.ofSeconds(30))
              .build());
    }
    RaftHost<String, Long, Jobs> first = host(clientUrl(1));
    get(Flux.fromIterable(hosts.values()).flatMap(RaftHost::start).then(first.found()));
    await(() -> hosts.values().stream().allMatch(RaftHost::isReady));
    get(first.createGroup(0));
    return RaftClient.builder(CODECS)
        .urls(clientUrl(4) + "," + clientUrl(5))
        .connector(this::exchange)
        .requestTimeout(Duration.ofSeconds(40))
        .build();
  }

  private Flux<GroupResponse> exchange(PeerUrl url, GroupRequest request) {
    boolean take = GroupRequests.body(request).toStringUtf8().equals("take");
    return Objects.requireNonNull(ports.get(url))
        .exchange(request)
        .concatMap(
            response -> {
              if (!response.isOk()) {
                return Mono.just(response);
              } else if (take && killsAtNextResult.getAndSet(false)) {
                return host(url).kill().then(Mono.error(new IOException("connection reset")));
              } else if (request.kind() == Kind.WATCH && isZero(response)) {
                foundNoJobAt = url;
              }
              return Mono.just(response);
            });
  }

  private static boolean isZero(GroupResponse response) {
    return Objects.requireNonNull(response.body()).asReadOnlyByteBuffer().getLong() == 0;
  }

  private RaftHost<String, Long, Jobs> host(PeerUrl url) {
    return Objects.requireNonNull(hosts.get(url));
  }

  private static PeerUrl clientUrl(int host) {
    return PeerUrl.parse("http://host-" + host + ":2379");
  }

  /** A number of jobs. The result of "take" is that number before it. */
  private static final class Jobs extends SimpleStateMachine<String, Long, AtomicLong>
      implements Queryable<String, Long> {

    Jobs() {
      super(
          new AtomicLong(),
          Codec.of(
              size -> Codec.LONG.encode(size.get()),
              bytes -> new AtomicLong(Codec.LONG.decode(bytes))));
    }

    @Override
    public Long apply(String command, Context context) {
      if (command.equals("put")) {
        return state().incrementAndGet();
      } else if (state().get() == 0) {
        throw new CommandRejectedException("no job");
      }
      return state().getAndDecrement();
    }

    @Override
    public Long query(String query) {
      return state().get();
    }
  }
}
