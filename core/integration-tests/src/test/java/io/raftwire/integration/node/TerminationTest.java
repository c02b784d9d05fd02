// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.node.ApplicationErrorTest.causes;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.internal.runtime.SystemEnvironment;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Errors on a node's or host's own threads, and during its shutdown, reach onTermination(). */
@Timeout(180)
class TerminationTest {
  @TempDir Path root;
  private final Error error = new OutOfMemoryError("injected");
  private final FaultyEnvironment environment = new FaultyEnvironment();
  private Supplier<Mono<Void>> stop;
  private Mono<Void> terminated;

  /** Starts a single node, or a host with one group, and applies a command. */
  private RaftNode<Long, Long, Sum> start(boolean onHost, Sum sum, Duration requestTimeout) {
    RaftNode<Long, Long, Sum> node;
    if (onHost) {
      var host =
          RaftHost.builder(id(1), group -> sum, Codec.LONG, Codec.LONG)
              .directory(root.resolve("data"))
              .url("http://a:1")
              .initialMembers("http://a:1")
              .transport(new MemoryNetwork()::multiplex)
              .requestTimeout(requestTimeout)
              .environment(environment)
              .build();
      node =
          get(host.start().then(host.found()).then(host.createGroup(0)).then(host.startGroup(0)));
      stop = host::stop;
      terminated = host.onTermination();
    } else {
      node =
          RaftNode.builder(id(1), sum, Codec.LONG, Codec.LONG)
              .directory(root.resolve("data"))
              .initialMembers("1=http://a:1")
              .transport(new MemoryNetwork())
              .requestTimeout(requestTimeout)
              .environment(environment)
              .build();
      get(node.start().then(node.found()));
      stop = node::stop;
      terminated = node.onTermination();
    }
    get(node.propose(1L).retryWhen(AFTER_PAUSE));
    return node;
  }

  @ParameterizedTest
  @EnumSource
  void anErrorInAnyKindOfTaskTerminatesTheOwner(Pool pool) {
    Runnable task =
        () -> {
          throw error;
        };
    List<Consumer<Scheduler>> kinds =
        List.of(
            scheduler -> scheduler.schedule(task),
            scheduler -> scheduler.schedule(task, 1, TimeUnit.MILLISECONDS),
            scheduler -> scheduler.createWorker().schedule(task));
    for (Consumer<Scheduler> kind : kinds) {
      var supervised = new SupervisedEnvironment(environment, "node 1");
      CompletableFuture<Throwable> terminated = new CompletableFuture<>();
      supervised.supervise(terminated::complete);

      kind.accept(supervised.scheduler(pool));

      assertThat(get(Mono.fromFuture(terminated))).isSameAs(error);
    }
    environment.release();
  }

  @Test
  void aPoolThatCannotScheduleTerminatesTheOwner() {
    var supervised = new SupervisedEnvironment(environment, "node 1");
    CompletableFuture<Throwable> terminated = new CompletableFuture<>();
    supervised.supervise(terminated::complete);
    environment.dead = Pool.IO;

    assertThatThrownBy(() -> supervised.scheduler(Pool.IO).schedule(() -> {})).isSameAs(error);

    assertThat(terminated).isCompletedWithValue(error);
  }

  static Stream<Boolean> onHost() {
    return Stream.of(false, true);
  }

  @ParameterizedTest
  @MethodSource("onHost")
  @Tag("long")
  void aFailureToCloseTheLogIsReported(boolean onHost) throws IOException {
    start(onHost, new Sum(), Duration.ofSeconds(30));
    Files.move(root.resolve("data"), root.resolve("moved"));

    get(stop.get());

    assertThat(causes(terminated)).hasAtLeastOneElementOfType(IOException.class);
  }

  @ParameterizedTest
  @MethodSource("onHost")
  void aFailureOfTheLogDuringTheDrainIsReported(boolean onHost) {
    start(onHost, Sum.of(Sum.Kind.DURABLE), Duration.ofSeconds(30));
    RuntimeException failure = new IllegalStateException("injected");
    environment.onLogThread = failure;

    // The final checkpoint writes to the log.
    get(stop.get());

    assertThat(causes(terminated)).contains(failure);
  }

  /** Real threads, with a pool that fails to schedule and a clock that fails the log. */
  private final class FaultyEnvironment implements Environment {
    final Environment system = new SystemEnvironment("1");

    final Map<Pool, Scheduler> schedulers = new ConcurrentHashMap<>();
    volatile Pool dead;
    volatile RuntimeException onLogThread;

    @Override
    public Scheduler scheduler(Pool pool) {
      return schedulers.computeIfAbsent(
          pool, key -> faulty(Scheduler.class, system.scheduler(pool), pool));
    }

    private <T> T faulty(Class<T> type, T real, Pool pool) {
      return type.cast(
          Proxy.newProxyInstance(
              type.getClassLoader(),
              new Class<?>[] {type},
              (proxy, method, arguments) -> {
                if (method.getName().equals("schedule") && pool == dead) {
                  throw error;
                }
                if (method.getName().equals("equals")) {
                  return System.identityHashCode(proxy) == System.identityHashCode(arguments[0]);
                }
                try {
                  Object result = method.invoke(real, arguments);
                  return result instanceof Scheduler.Worker worker
                      ? faulty(Scheduler.Worker.class, worker, pool)
                      : result;
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              }));
    }

    @Override
    public long nanoTime() {
      if (onLogThread != null && Thread.currentThread().getName().startsWith("raftwire-log")) {
        throw onLogThread;
      }
      return system.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
      return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random() {
      return system.random();
    }

    @Override
    public void release() {
      system.release();
    }
  }
}
