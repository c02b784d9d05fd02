// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** A cluster of {@link Sum}s that is not started, and shorthands for its public API. */
@Timeout(180)
public abstract class ClusterFixture {

  /** Only a failing test waits this long. */
  public static final Duration WAIT = Duration.ofSeconds(45);

  public static final long UNENCODABLE = -2;
  public static final long UNDECODABLE = -3;
  public static final long NEEDS_VERSION_2 = 2_000_002;

  /** The kind of the state machines that are created from now on. */
  public Sum.Kind kind = Sum.Kind.MEMORY;

  /** The number of bytes that are appended to each command. */
  public volatile int padding;

  /** Blocks a hook until the test releases it or is over. */
  public final CountDownLatch gate = new CountDownLatch(1);

  private final Map<Integer, List<NodeRecorder.Event>> events = new ConcurrentHashMap<>();

  public final TestCluster<Long, Long, Sum> cluster =
      new TestCluster<>(() -> Sum.of(kind), new Commands(), Codec.LONG)
          .configure((id, builder) -> builder.recorder(recorder(id)));

  @AfterEach
  final void closeCluster() {
    gate.countDown();
    cluster.close();
  }

  /** Starts a cluster in which only member 1 keeps the leadership. */
  public final void startLedByOne(int size) {
    startWithPriorities(IntStream.rangeClosed(1, size).map(id -> id == 1 ? 1 : 0).toArray());
    assertThat(cluster.leader()).isEqualTo(1);
  }

  /** Starts a member per priority without any election, so that no pause deposes member 1. */
  public final void startWithoutElections(int... priorities) {
    cluster.configure(
        (id, builder) -> builder.priority(priorities[id - 1]).electionTimeout(Duration.ofHours(1)));
    cluster.start(1);
    for (int id = 2; id <= priorities.length; id++) {
      cluster.join();
    }
  }

  /** Starts a member per priority, and waits until each knows the priorities of all. */
  public final void startWithPriorities(int... priorities) {
    cluster.configure(
        (id, builder) -> builder.priority(id <= priorities.length ? priorities[id - 1] : 0));
    cluster.start(priorities.length);
    for (int id = 1; id <= priorities.length; id++) {
      get(node(id).statuses().any(status -> Arrays.equals(priorities(status), priorities)));
    }
  }

  private static int[] priorities(NodeStatus status) {
    return status.members().all().values().stream().mapToInt(Member::priority).toArray();
  }

  /** Starts an operation, and repeats it if a busy machine makes running voters look inactive. */
  public static Mono<Void> change(Mono<Void> operation) {
    // Without a delay, all attempts could fall into one pause of a voter.
    Duration delay = Duration.ofMillis(20);
    Retry inactive =
        Retry.fixedDelay(WAIT.dividedBy(delay) / 2, delay)
            .filter(e -> e.getMessage().contains("lose the quorum"));
    return Mono.fromFuture(operation.retryWhen(inactive).toFuture());
  }

  public final RaftNode<Long, Long, Sum> node(int id) {
    return cluster.node(id);
  }

  public final long add(int id, long number) {
    return get(node(id).propose(number));
  }

  /** Adds 1 a number of times, each in an entry of its own. */
  public final void addOneByOne(int id, int times) {
    get(Flux.range(0, times).concatMap(each -> node(id).propose(1L)).then());
  }

  /** Adds 1 a number of times, concurrently. The commands may share entries. */
  public final void increment(int id, int times) {
    get(Flux.range(0, times).flatMap(each -> node(id).propose(1L), 64).then());
  }

  public final long read(int id) {
    return get(node(id).read(Sum::value));
  }

  public final void awaitLeader(int id) {
    await(() -> cluster.leader() == id);
  }

  /** Returns how often a member's latest node has recorded an event. */
  public final int count(int id, NodeRecorder.Event event) {
    return Collections.frequency(events.get(id), event);
  }

  public static <T> T get(Mono<T> mono) {
    return mono.block(WAIT);
  }

  public static void await(Callable<Boolean> condition) {
    Awaitility.await().pollInterval(Duration.ofMillis(5)).atMost(WAIT).until(condition);
  }

  public static AbstractThrowableAssert<?, ? extends Throwable> assertFails(Mono<?> mono) {
    return assertThat(get(mono.then(Mono.<Throwable>empty()).onErrorResume(Mono::just)))
        .isNotNull();
  }

  /** Also asserts that a subsequent {@code onErrorContinue} gets no error to skip. */
  public static AbstractThrowableAssert<?, ? extends Throwable> assertFailsDespiteContinue(
      Mono<?> mono) {
    List<Throwable> skipped = new CopyOnWriteArrayList<>();
    var failure = assertFails(mono.onErrorContinue((error, value) -> skipped.add(error)));
    assertThat(skipped).isEmpty();
    return failure;
  }

  public static RequestException assertFails(Mono<?> request, Reason... reasons) {
    RequestException failure = catchThrowableOfType(RequestException.class, () -> get(request));
    assertThat(failure).as("the request's failure").isNotNull();
    assertThat(failure.reason()).as(failure.getMessage()).isIn((Object[]) reasons);
    return failure;
  }

  /** Asserts that a node fails at or after its start, without having applied a command. */
  public final AbstractThrowableAssert<?, ? extends Throwable> assertRefused(
      RaftNode<?, ?, ?> node) {
    AbstractThrowableAssert<?, ? extends Throwable> failure =
        assertThatThrownBy(() -> get(node.start().then(node.onTermination())))
            .isInstanceOf(RaftwireException.class);
    assertThat(cluster.stateMachine((int) node.id().value()).applyCalls).isZero();
    return failure;
  }

  /** Prepares a directory as the admin tool's {@code restore} does, and returns it. */
  public static Path restore(Path backup, Path directory) {
    try {
      RaftFiles.restore(backup, directory);
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends the cluster of a stopped member's directory, and returns the id of that cluster. */
  public static ClusterId force(Path directory) {
    try {
      ClusterId ended = RaftFiles.inspect(directory).groups().get(0).cluster();
      RaftFiles.forceNewCluster(directory, ended);
      return ended;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static MemberId id(int id) {
    return MemberId.of(id);
  }

  public static List<MemberId> ids(int... ids) {
    return Arrays.stream(ids).mapToObj(MemberId::of).toList();
  }

  private final class Commands implements Codec<Long> {
    @Override
    public ByteString encode(Long number) throws IOException {
      if (number == UNENCODABLE) {
        throw new IOException("cannot encode");
      }
      return Codec.LONG.encode(number).concat(ByteString.copyFrom(new byte[padding]));
    }

    @Override
    public Long decode(ByteString bytes) throws IOException {
      long number = Codec.LONG.decode(bytes.substring(0, Long.BYTES));
      if (number == UNDECODABLE) {
        throw new IOException("cannot decode");
      }
      return number;
    }

    @Override
    public int applicationVersion(Long number) {
      return number == NEEDS_VERSION_2 ? 2 : 0;
    }
  }

  private NodeRecorder recorder(int id) {
    List<NodeRecorder.Event> recorded = new CopyOnWriteArrayList<>();
    events.put(id, recorded);
    return new NodeRecorder() {
      @Override
      public void event(Event event) {
        recorded.add(event);
      }
    };
  }

  /** Copies a stopped member's directory, and gives the copy a cluster id of its own. */
  public static void forceCopy(Path directory, Path copy) throws IOException {
    copyDirectory(directory, copy);
    RaftFiles.forceCopy(copy, RaftFiles.inspect(copy).membership().orElseThrow().cluster());
  }

  /** Copies a stopped member's directory. */
  public static void copyDirectory(Path directory, Path copy) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(file, copy.resolve(directory.relativize(file)));
      }
    }
  }
}
