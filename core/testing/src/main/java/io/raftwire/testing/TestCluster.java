// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.testing;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.RaftwireException;
import io.raftwire.TransportFactory;
import io.raftwire.faults.FaultyTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A cluster of real nodes for tests, on real threads, a {@link MemoryNetwork} and a temporary
 * directory. Members are numbered from 1.
 *
 * <pre>{@code
 * try (var cluster = new TestCluster<>(Sum::new, Codec.LONG, Codec.LONG).start(3)) {
 *   cluster.node(1).propose(5L).block();
 *   cluster.kill(cluster.leader());
 *   assertEquals(5, cluster.node(cluster.leader()).read(Sum::value).block());
 * }
 * }</pre>
 *
 * <p>Call it from the test's thread. Methods block until they have taken effect, and fail after a
 * minute. Nodes have a heartbeat interval of 20 ms, an election timeout of 200 ms and a request
 * timeout of 30 s, so on a busy machine the leader may change at any time.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machine's type
 */
public final class TestCluster<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Supplier<S> newStateMachine;
  private final Map<Integer, Supplier<? extends S>> releases = new HashMap<>();
  private final Codec<C> commands;
  private final Codec<R> results;
  private final Path root;
  private final MemoryNetwork network = new MemoryNetwork();
  private final Map<MemberId, PeerUrls> initialMembers = new HashMap<>();
  private final Map<Integer, RaftNode<C, R, S>> nodes = new ConcurrentSkipListMap<>();
  private final Set<Integer> running = ConcurrentHashMap.newKeySet();
  private final Map<Integer, S> stateMachines = new HashMap<>();
  private final Map<Integer, FaultyTransport> transports = new ConcurrentHashMap<>();
  private final Map<PeerUrl, Integer> owners = new ConcurrentHashMap<>();
  private final List<Set<Integer>> partitions = new CopyOnWriteArrayList<>();
  private volatile InstantSource clock = InstantSource.system();
  private BiConsumer<Integer, RaftNodeBuilder<C, R, S>> customizer = (id, builder) -> {};

  /**
   * Creates a cluster without members.
   *
   * @param stateMachines returns a new state machine for each start of a member
   */
  public TestCluster(Supplier<S> stateMachines, Codec<C> commands, Codec<R> results) {
    Objects.requireNonNull(stateMachines, "stateMachines");
    Objects.requireNonNull(commands, "commands");
    Objects.requireNonNull(results, "results");
    this.newStateMachine = stateMachines;
    this.commands = commands;
    this.results = results;
    try {
      this.root = Files.createTempDirectory("raftwire-cluster");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Adds a customizer for all nodes that are created from now on; it gets the member's number. */
  public TestCluster<C, R, S> configure(BiConsumer<Integer, RaftNodeBuilder<C, R, S>> customizer) {
    Objects.requireNonNull(customizer, "customizer");
    this.customizer = this.customizer.andThen(customizer);
    return this;
  }

  /**
   * Defines the initial members, 1 to {@code size}, for a test that starts them one by one. They
   * wait until the test calls {@link RaftNode#found} on one of them.
   */
  public TestCluster<C, R, S> initialMembers(int size) {
    if (size < 1) {
      throw new IllegalArgumentException("size: " + size + " (expected: at least 1)");
    }
    if (!nodes.isEmpty()) {
      throw new IllegalStateException("cluster: started (expected: one call of start)");
    }
    IntStream.rangeClosed(1, size).forEach(id -> initialMembers.put(MemberId.of(id), urls(id)));
    return this;
  }

  /** Founds a cluster of the members 1 to {@code size}, and waits until each serves reads. */
  public TestCluster<C, R, S> start(int size) {
    initialMembers(size);
    IntStream.rangeClosed(1, size).forEach(id -> create(id, builder -> {}));
    Flux<RaftNode<C, R, S>> all = Flux.fromIterable(nodes.values());
    all.flatMap(RaftNode::start)
        .then(node(1).found())
        .thenMany(all.flatMap(RaftNode::readIndex))
        .blockLast(TIMEOUT);
    return this;
  }

  /**
   * Starts a new member, waits until its own status and the leader's show it as a voter, and
   * returns its number.
   */
  public int join() {
    int id = nodes.keySet().stream().max(Comparator.naturalOrder()).orElse(0) + 1;
    restart(id);
    awaitVoter(node(id), id);
    // The joiner can apply its promotion before the leader does.
    awaitVoter(node(leader()), id);
    return id;
  }

  private static void awaitVoter(RaftNode<?, ?, ?> node, int id) {
    node.statuses()
        .filter(status -> status.members().voters().contains(MemberId.of(id)))
        .next()
        .switchIfEmpty(node.onTermination().then(Mono.empty()))
        .block(TIMEOUT);
  }

  /** Stops a member if it runs, and starts it on its directory. Does not wait for a leader. */
  public void restart(int id) {
    create(id, builder -> {}).start().block(TIMEOUT);
  }

  /**
   * Restarts a member with another release of the state machine, which its later starts keep. Like
   * a rolling upgrade, it then waits until the member is ready. A call with the former release is a
   * rollback. To change the codecs or the application version too, use {@link #configure}.
   *
   * @param stateMachines returns a new state machine for each start. Its class must extend {@code
   *     S}, so give the releases a common supertype.
   * @throws IllegalStateException if the member's state differs from the majority's
   * @throws RaftwireException if the member stops, for example because it lacks the rules in force
   */
  public void upgrade(int id, Supplier<? extends S> stateMachines) {
    releases.put(id, Objects.requireNonNull(stateMachines, "stateMachines"));
    restart(id);
    // After a rollback, a member still differs until it has been compared again.
    NodeStatus status =
        Mono.fromSupplier(node(id)::status)
            .filter(
                now -> now.ready() || (differs(now) && now.comparison().comparedAt().isPresent()))
            .repeatWhenEmpty(attempts -> attempts.delayElements(Duration.ofMillis(5)))
            .or(node(id).onTermination().then(Mono.empty()))
            .blockOptional(TIMEOUT)
            .orElseThrow();
    if (differs(status)) {
      throw new IllegalStateException(
          "the state of member %d differs from the majority's (expected: a release that changes its rules only with a rulesVersion)"
              .formatted(id));
    }
  }

  private static boolean differs(NodeStatus status) {
    return status.comparison().outcome() == StateComparison.Outcome.DIFFERS;
  }

  /**
   * Stops a member if it runs, and returns its next node without starting it. Unless the member is
   * an initial one, it joins through the other members.
   *
   * @param customizer for this node only, applied last
   */
  public RaftNode<C, R, S> create(int id, Consumer<RaftNodeBuilder<C, R, S>> customizer) {
    Objects.requireNonNull(customizer, "customizer");
    if (id < 1) {
      throw new IllegalArgumentException("id: " + id + " (expected: at least 1)");
    }
    if (nodes.containsKey(id)) {
      stop(id);
    }
    S stateMachine = releases.getOrDefault(id, newStateMachine).get();
    RaftNodeBuilder<C, R, S> builder =
        RaftNode.builder(MemberId.of(id), stateMachine, commands, results)
            .directory(directory(id))
            .transport(new MemberFactory(id))
            .urls(urls(id))
            .clock((Environment.SharedClock) () -> clock.instant())
            .heartbeatInterval(Duration.ofMillis(20))
            .electionTimeout(Duration.ofMillis(200))
            .requestTimeout(Duration.ofSeconds(30));
    if (initialMembers.containsKey(MemberId.of(id))) {
      builder.initialMembers(initialMembers);
    } else {
      builder.join(
          nodes.keySet().stream()
              .filter(other -> other != id)
              .map(other -> urls(other).toString())
              .collect(Collectors.joining(",")));
    }
    this.customizer.accept(id, builder);
    customizer.accept(builder);
    nodes.put(id, builder.build());
    running.add(id);
    stateMachines.put(id, stateMachine);
    return node(id);
  }

  /** Shuts a member down cleanly. */
  public void stop(int id) {
    running.remove(id);
    node(id).stop().block(TIMEOUT);
  }

  /** Stops a member like a crash of its process; what it has written stays in its files. */
  public void kill(int id) {
    running.remove(id);
    node(id).kill().block(TIMEOUT);
  }

  /** Partitions some members from all others, until {@link #heal} and across restarts. */
  public void partition(int... ids) {
    Objects.requireNonNull(ids, "ids");
    partitions.add(Arrays.stream(ids).boxed().collect(Collectors.toSet()));
    applyPartitions();
  }

  /** Heals all partitions. */
  public void heal() {
    partitions.clear();
    applyPartitions();
  }

  /** Stops the replicated time, so that only {@link #advanceTime} moves it. Elections go on. */
  public TestCluster<C, R, S> freezeTime() {
    clock = InstantSource.fixed(time());
    return this;
  }

  /** Returns the {@link StateMachine.Context#time} that a command would get now. */
  public Instant time() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /**
   * Advances the replicated time, and waits until the leader has handled the deadlines that are
   * due. A linearizable read on any member then sees their effects, and a watch may emit them a
   * moment later. If all members have been stopped or killed, it does not wait.
   */
  public void advanceTime(Duration duration) {
    if (Objects.requireNonNull(duration, "duration").isNegative() || duration.toDays() > 365_000) {
      throw new IllegalArgumentException(
          "duration: " + duration + " (expected: 0 to 365,000 days)");
    }
    clock = InstantSource.offset(clock, duration);
    Instant now = time();
    if (!running.isEmpty()) {
      String stuck =
          "a deadline is still due after " + TIMEOUT + " (expected: onDeadline removes it)";
      node(leader())
          .watch(machine -> isDue(machine, now))
          .any(due -> !due)
          .timeout(TIMEOUT, Mono.error(() -> new IllegalStateException(stuck)))
          .block();
    }
  }

  private static boolean isDue(StateMachine<?, ?> machine, Instant now) {
    try {
      return machine.nextDeadline().filter(deadline -> !deadline.isAfter(now)).isPresent();
    } catch (Exception e) {
      throw Exceptions.propagate(e);
    }
  }

  /** Waits for a leader that is ready and that a connected majority follows; returns its number. */
  public int leader() {
    return Mono.defer(() -> Mono.justOrEmpty(nodes.keySet().stream().filter(this::leads).findAny()))
        .repeatWhenEmpty(attempts -> attempts.delayElements(Duration.ofMillis(5)))
        .take(TIMEOUT)
        .blockOptional()
        .orElseThrow(() -> new IllegalStateException("no leader within " + TIMEOUT));
  }

  /** Returns a member's latest node, which may have terminated. */
  public RaftNode<C, R, S> node(int id) {
    return get(nodes, id);
  }

  /** Returns the state machine of a member's latest node, which runs on that node's threads. */
  public S stateMachine(int id) {
    return get(stateMachines, id);
  }

  /**
   * Returns a started member's transport, to inject faults into its Raft messages. A member gets
   * another one, without these faults, when it has founded or joined its cluster.
   */
  public FaultyTransport transport(int id) {
    return get(transports, id);
  }

  /** Returns the directory of a present or future member. */
  public Path directory(int id) {
    return root.resolve("member-" + id);
  }

  /** Returns the URLs of a present or future member. */
  public PeerUrls urls(int id) {
    return PeerUrls.of("http://member-" + id + ":2380");
  }

  /** Kills all members and deletes their directories. */
  @Override
  public void close() {
    Mono.whenDelayError(nodes.values().stream().map(RaftNode::kill).toList()).block(TIMEOUT);
    if (!Files.exists(root)) {
      return;
    }
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean leads(int id) {
    NodeStatus status = node(id).status();
    List<MemberId> voters = status.members().voters();
    long followers =
        nodes.keySet().stream()
            .filter(other -> voters.contains(MemberId.of(other)) && connected(id, other))
            .filter(other -> node(other).status().leader().equals(Optional.of(MemberId.of(id))))
            .count();
    return status.readyToLead() && followers > voters.size() / 2;
  }

  private boolean connected(int one, int other) {
    return partitions.stream().allMatch(side -> side.contains(one) == side.contains(other));
  }

  // Synchronized, because nodes create their transports on their own threads.
  private synchronized void applyPartitions() {
    transports.forEach(
        (id, transport) -> {
          for (int other : transports.keySet()) {
            if (connected(id, other)) {
              transport.heal(MemberId.of(other));
            } else {
              transport.partition(MemberId.of(other));
            }
          }
        });
  }

  private static <T> T get(Map<Integer, T> members, int id) {
    T value = members.get(id);
    if (value == null) {
      throw new IllegalArgumentException(
          "id: " + id + " (expected: one of " + members.keySet() + ")");
    }
    return value;
  }

  /** One member's access to the network, subject to the partitions. */
  private final class MemberFactory implements TransportFactory {

    private final int id;

    MemberFactory(int id) {
      this.id = id;
    }

    @Override
    public RaftTransport create(Context context) {
      Objects.requireNonNull(context, "context");
      FaultyTransport transport = FaultyTransport.over(network.create(context));
      context.urls().urls().forEach(url -> owners.put(url, id));
      transports.put(id, transport);
      applyPartitions();
      return transport;
    }

    @Override
    public Flux<ByteString> request(PeerUrl url, ByteString request) {
      return Flux.defer(
          () ->
              connected(id, owners.getOrDefault(url, id))
                  ? network.request(url, request)
                  : Mono.error(new RaftwireException("partitioned from " + url)));
    }
  }
}
