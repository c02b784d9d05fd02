// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raftpb.Entry;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/** Each place where a node calls application code, with each kind of error. */
@Timeout(180)
class ApplicationErrorTest {
  enum Outcome {
    /** The node terminates with the error. */
    TERMINATES,
    /** The call fails with the error, and the node goes on. */
    FAILS_CALL,
    /** The node goes on. */
    ISOLATED,
    /** An exception fails the call, and an {@link Error} terminates the node. */
    SNAPSHOT,
    /** The node goes on, unless it is an {@link OutOfMemoryError}. */
    SUBSCRIBER
  }

  enum Place {
    OPEN(Outcome.TERMINATES),
    TRANSPORT_FACTORY(Outcome.TERMINATES),
    RESTORE(Outcome.TERMINATES),
    APPLY(Outcome.TERMINATES),
    FLUSH(Outcome.TERMINATES),
    RAFT_ENTRY(Outcome.TERMINATES),
    SYNC(Outcome.TERMINATES),
    CLOSE(Outcome.TERMINATES),
    DECODE_COMMITTED(Outcome.TERMINATES),
    SNAPSHOT(Outcome.SNAPSHOT),
    WRITE(Outcome.FAILS_CALL),
    WRITER_CLOSE(Outcome.FAILS_CALL),
    ENCODE_COMMAND(Outcome.FAILS_CALL),
    DECODE_RESULT(Outcome.FAILS_CALL),
    QUERY(Outcome.FAILS_CALL),
    ENCODE_RESULT(Outcome.ISOLATED),
    RECORDER(Outcome.ISOLATED),
    RESULT_SUBSCRIBER(Outcome.ISOLATED),
    APPLIED_SUBSCRIBER(Outcome.SUBSCRIBER),
    LEADER_JOB(Outcome.SUBSCRIBER),
    TERMINATION_SUBSCRIBER(Outcome.TERMINATES);

    final Outcome outcome;

    Place(Outcome outcome) {
      this.outcome = outcome;
    }
  }

  @TempDir Path directory;
  private final AtomicInteger thrown = new AtomicInteger();
  private volatile Place armed;
  private volatile Throwable error;
  private volatile boolean interruptEverywhere;
  private RaftNode<Long, Long, Machine> node;
  private RaftHost<Long, Long, Machine> host;

  static Stream<Throwable> errors() {
    return Stream.of(
        new IllegalStateException("injected"),
        new InterruptedException("injected"),
        new NoClassDefFoundError("injected"),
        new OutOfMemoryError("injected"));
  }

  static Stream<Object[]> table() {
    return Arrays.stream(Place.values())
        .flatMap(place -> errors().map(error -> new Object[] {place, error}));
  }

  @AfterEach
  void kill() {
    armed = null;
    get(node != null ? node.kill() : host.kill());
    Thread.interrupted();
  }

  @ParameterizedTest
  @MethodSource("table")
  @Tag("long")
  void anErrorIsIsolatedOrTerminatesTheNode(Place place, Throwable error) {
    this.error = error;
    node = build();
    Mono<?> call = provoke(place);
    Outcome outcome =
        switch (place.outcome) {
          case SNAPSHOT -> error instanceof Error ? Outcome.TERMINATES : Outcome.FAILS_CALL;
          case SUBSCRIBER ->
              error instanceof OutOfMemoryError ? Outcome.TERMINATES : Outcome.ISOLATED;
          default -> place.outcome;
        };

    List<Throwable> failure = causes(call);

    await(() -> thrown.get() > 0);
    if (outcome == Outcome.TERMINATES) {
      assertThat(causes(node.onTermination())).contains(error);
      if (place.outcome != Outcome.SUBSCRIBER) {
        assertThat(failure).contains(error);
      }
      return;
    }
    if (outcome == Outcome.FAILS_CALL) {
      assertThat(failure).contains(error);
      armed = null;
    } else {
      assertThat(failure).isEmpty();
    }
    get(node.propose(1L));
    assertThat(causes(node.stop().then(node.onTermination()))).isEmpty();
  }

  /** Prepares the node, and returns the call that reaches the place. */
  private Mono<?> provoke(Place place) {
    boolean atStart =
        Set.of(
                Place.OPEN,
                Place.TRANSPORT_FACTORY,
                Place.RAFT_ENTRY,
                Place.RECORDER,
                Place.LEADER_JOB)
            .contains(place);
    if (!atStart) {
      get(start().then(node.propose("first", 1L)));
    }
    if (place == Place.RESTORE) {
      get(node.snapshot().then(node.stop()));
      node = build();
    }
    armed = place;
    Mono<Long> write = node.propose("second", 1L);
    return switch (place) {
      case OPEN, TRANSPORT_FACTORY, RESTORE, RAFT_ENTRY, RECORDER -> start().then(write);
      case APPLY, FLUSH, DECODE_COMMITTED, ENCODE_COMMAND, ENCODE_RESULT -> write;
      case SYNC, SNAPSHOT, WRITE, WRITER_CLOSE -> node.snapshot();
      case CLOSE -> node.stop().then(node.onTermination());
      case DECODE_RESULT -> node.propose("first", 1L);
      case QUERY -> node.read(machine -> at(place, 1));
      case RESULT_SUBSCRIBER -> subscribe(write, place);
      case APPLIED_SUBSCRIBER -> subscribe(node.applied(), place).then(write).onErrorComplete();
      case LEADER_JOB ->
          subscribe(node.whileLeader(Mono.fromCallable(() -> at(place, 1))), place).then(start());
      case TERMINATION_SUBSCRIBER -> {
        // The subscribers after one that throws are still notified.
        node.onTermination().subscribe(null, e -> raise());
        armed = Place.APPLY;
        yield Mono.whenDelayError(node.onTermination(), write.onErrorComplete());
      }
    };
  }

  private Mono<Void> start() {
    return node.start().then(node.found());
  }

  private Mono<Void> subscribe(Publisher<?> publisher, Place place) {
    Flux.from(publisher).subscribe(value -> at(place, value), e -> {});
    return Mono.empty();
  }

  @Test
  void anInterruptFlagBreaksNoFile() {
    interruptEverywhere = true;
    for (int start = 0; start < 2; start++) {
      node = build();
      get(start().then(node.propose(1L)).then(node.snapshot()));
      assertThat(causes(node.stop().then(node.onTermination()))).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("errors")
  void aHostSurvivesItsRecorderAndAFactory(Throwable error) {
    this.error = error;
    armed = Place.RECORDER;
    host =
        RaftHost.builder(
                id(1), group -> group == 0 ? raise() : new Machine(), Codec.LONG, Codec.LONG)
            .directory(directory)
            .url("http://a:1")
            .initialMembers("http://a:1")
            .transport(new MemoryNetwork()::multiplex)
            .recorder(recorder(HostRecorder.class))
            .build();
    get(host.start().then(host.found()));

    assertThat(causes(host.createGroup(0))).contains(error);
    get(host.createGroup(1).flatMap(group -> group.propose(1L)));
    get(host.admin().deleteGroup(1));
    assertThat(causes(host.stop().then(host.onTermination()))).isEmpty();
  }

  /** Returns the error of a call with its causes; an empty list if the call succeeds. */
  static List<Throwable> causes(Mono<?> call) {
    Throwable failure = get(call.then(Mono.<Throwable>empty()).onErrorResume(Mono::just));
    return Stream.iterate(failure, e -> e != null, Throwable::getCause).toList();
  }

  private RaftNode<Long, Long, Machine> build() {
    Codec<Long> commands =
        Codec.of(
            value -> at(Place.ENCODE_COMMAND, Codec.LONG.encode(value)),
            bytes -> {
              Long value = Codec.LONG.decode(bytes);
              return onThread("apply") ? at(Place.DECODE_COMMITTED, value) : value;
            });
    Codec<Long> results =
        Codec.of(
            value -> at(Place.ENCODE_RESULT, Codec.LONG.encode(value)),
            bytes -> at(Place.DECODE_RESULT, Codec.LONG.decode(bytes)));
    MemoryNetwork network = new MemoryNetwork();
    return RaftNode.builder(id(1), new Machine(), commands, results)
        .directory(directory)
        .initialMembers("1=http://a:1")
        .transport(context -> at(Place.TRANSPORT_FACTORY, network).create(context))
        .recorder(recorder(NodeRecorder.class))
        .build();
  }

  /** Returns a recorder whose methods all throw if it is armed, and otherwise return null. */
  private <T> T recorder(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) ->
                method.getName().equals("group")
                    ? recorder(NodeRecorder.class)
                    : at(Place.RECORDER, null)));
  }

  private static boolean onThread(String pool) {
    return Thread.currentThread().getName().startsWith("raftwire-" + pool);
  }

  private <T> T at(Place place, T value) {
    boolean interrupts =
        place == armed ? error instanceof InterruptedException : interruptEverywhere;
    if (interrupts && onThread("") && !onThread("io")) {
      Thread.currentThread().interrupt();
    }
    return place == armed ? raise() : value;
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Throws like Kotlin code can.
  private <T, E extends Throwable> T raise() throws E {
    thrown.incrementAndGet();
    throw (E) error;
  }

  private final class Machine implements DurableStateMachine<Long, Long>, RaftEntryListener {
    @Override
    public long open(Path directory) {
      return at(Place.OPEN, 0L);
    }

    @Override
    public Long apply(Long command, Context context) {
      return at(Place.APPLY, command);
    }

    @Override
    public void flush() {
      at(Place.FLUSH, null);
    }

    @Override
    public void onRaftEntry(Entry entry, Members members) {
      at(Place.RAFT_ENTRY, null);
    }

    @Override
    public SnapshotWriter snapshot() {
      return at(
          Place.SNAPSHOT,
          new SnapshotWriter() {
            @Override
            public void write(Path target) throws IOException {
              at(Place.WRITE, Files.writeString(target, "state"));
            }

            @Override
            public void close() {
              at(Place.WRITER_CLOSE, null);
            }
          });
    }

    @Override
    public void restore(Path snapshot) {
      at(Place.RESTORE, null);
    }

    @Override
    public void sync() {
      at(Place.SYNC, null);
    }

    @Override
    public void close() {
      at(Place.CLOSE, null);
    }
  }
}
