// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.UserCode;
import io.raftwire.raft.node.internal.concurrent.SupervisedEnvironment;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proto.MemberReport;
import io.raftwire.raft.node.internal.proto.Notice;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.spi.DirectoryLock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Message;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/**
 * Host 1 without threads, on a volume of 100 MB whose free space a test sets. It has two Raft
 * workers, and the clock and the timeouts of its {@link TestReplica}. The tasks of the other pools
 * wait for {@link #run}.
 */
public final class ManualHost implements Environment {

  public static final long MB = 1_000_000;

  /** What a test may change before it creates the host. */
  public static final class Settings {
    public Addressing addressing = Addressing.BY_HOST;
    public @Nullable Path directory;
    public long maxLogBytes = 8 * MB;
    public Duration minSnapshotInterval = Duration.ZERO;
    public @Nullable InstantSource clock;
  }

  public final TestReplica replica = new TestReplica(1L, 2L, 3L);
  public final RunningGroups groups = new RunningGroups();
  public final HostConfig config;
  public final LogWriter writer;
  public final List<RaftWorker> workers;
  public final HostMonitor monitor;
  public final HostTransport transport;

  /** The messages, notices and snapshots that the transport has got. */
  public final List<Message> sent = new ArrayList<>();

  /** The pools whose tasks do not run. */
  public final Set<Pool> held = EnumSet.noneOf(Pool.class);

  public final Set<MemberId> disconnected = new HashSet<>();
  public long receiveProgress;
  public boolean secondWorkerHangs;

  private final Map<Pool, Queue<Runnable>> tasks = new EnumMap<>(Pool.class);
  private final VirtualTimeScheduler secondWorker = VirtualTimeScheduler.create();
  private final Map<MemberId, Notice> reports = new TreeMap<>();
  private final List<Throwable> failures = new ArrayList<>();
  private long totalBytes = 100 * MB;
  private long freeBytes = 90 * MB;

  /** Creates a host that takes a snapshot every 20 entries, keeps 8, and writes 2 at a time. */
  public ManualHost(Settings settings) throws IOException {
    HostConfig usual = replica.node.settings();
    config =
        new HostConfig(
            usual.ownId(),
            usual.noun(),
            org.slf4j.event.Level.INFO,
            new LogLimiter(),
            settings.addressing,
            FakeVolume.of(
                settings.directory == null ? usual.directory() : settings.directory,
                () -> totalBytes,
                () -> freeBytes),
            settings.directory == null ? null : DirectoryLock.tryAcquire(settings.directory),
            usual.urls(),
            usual.clusterName(),
            usual.applicationVersion(),
            usual.heartbeatInterval(),
            usual.electionTimeout(),
            usual.requestTimeout(),
            usual.maxCommandBytes(),
            usual.memoryBytes(),
            usual.groupBytes(),
            usual.retainedRequestIds(),
            /* snapshotCount= */ 20,
            settings.minSnapshotInterval,
            /* snapshotCatchUpEntries= */ 8,
            /* feedRetention= */ Duration.ZERO,
            settings.maxLogBytes,
            /* maxConcurrentSnapshots= */ 2,
            usual.threads(),
            usual.piggyback(),
            usual.balanceLeaders(),
            usual.quiescence(),
            usual.recorder(),
            settings.clock,
            null,
            new SupervisedEnvironment(this, "test"));
    config.environment().supervise(failures::add);
    RunningClock clock = new RunningClock(config);
    writer = new LogWriter(config, clock, failures::add, group -> {});
    workers = List.of(new RaftWorker(config, clock, 0), new RaftWorker(config, clock, 1));
    monitor = new HostMonitor(config, workers, groups, writer);
    transport = recordingTransport();
    writer.volume().update();
  }

  /** Returns the context of this host's member of a group. */
  public NodeContext node(long group, int priority, Path store) {
    return new NodeContext(
        config, group, config.ownId(), config.urls(), priority, replica, id -> store, "");
  }

  public Applier<Long, Long> applier(NodeContext node, StateMachine<Long, Long> machine) {
    HostMemory memory = new HostMemory(config, () -> 1);
    Duration never = Duration.ofDays(1);
    return new Applier<>(
        node,
        new Applier.Threads(
            config.environment().newPool(Pool.APPLY, new ElasticPool.Limits(1, 1, never, never)),
            executor(Pool.SNAPSHOT),
            Runnable::run),
        new SessionBudget(node, memory, new LogLimiter()),
        groups.pace(),
        true,
        new UserCode<>(machine, Codec.LONG, Codec.LONG),
        Mono.never(),
        failures::add);
  }

  /** Returns an applier that is only asked for its positions. */
  @SuppressWarnings("unchecked") // The state machine is never called.
  public Applier<Long, Long> idleApplier() {
    return applier(replica.node, NodeContexts.unused(StateMachine.class));
  }

  /** Has a peer send a report, in protobuf's text format, now and after each tick. */
  public void report(long peer, String fields) {
    MemberReport.Builder report = MemberReport.newBuilder().setElectionNanos(1_000_000_000);
    try {
      TextFormat.merge(fields, report);
    } catch (TextFormat.ParseException e) {
      throw new IllegalArgumentException(e);
    }
    Notice notice = Notice.newBuilder().setReport(report).build();
    reports.put(MemberId.of(peer), notice);
    monitor.add(MemberId.of(peer));
    monitor.receive(MemberId.of(peer), notice);
  }

  public void stopReports(long peer) {
    reports.remove(MemberId.of(peer));
  }

  public void tick(int count) {
    for (int i = 0; i < count; i++) {
      replica.advance(config.heartbeatInterval().toMillis());
      replica.timers.advanceTimeBy(config.heartbeatInterval());
      secondWorker.advanceTimeBy(secondWorkerHangs ? Duration.ZERO : config.heartbeatInterval());
      reports.forEach(monitor::receive);
    }
    assertThat(failures).isEmpty();
  }

  /** Changes the free space. It takes a tick until that is measured. */
  public void setFreeBytes(long free) throws IOException {
    setVolume(totalBytes, free);
  }

  /** Like {@link #setFreeBytes}, but also changes the size of the volume. */
  public void setVolume(long total, long free) throws IOException {
    totalBytes = total;
    freeBytes = free;
    tick(1);
    writer.volume().update();
  }

  public Executor executor(Pool pool) {
    return tasks.computeIfAbsent(pool, key -> new ArrayDeque<>())::add;
  }

  /** Runs the tasks of the pools that are not held, until none is left. */
  public void run() {
    for (int i = 0; i < 500; i++) {
      Optional<Queue<Runnable>> next =
          tasks.entrySet().stream()
              .filter(pool -> !held.contains(pool.getKey()) && !pool.getValue().isEmpty())
              .map(Map.Entry::getValue)
              .findFirst();
      if (next.isEmpty()) {
        assertThat(failures).isEmpty();
        return;
      }
      next.get().remove().run();
    }
    throw new AssertionError("the tasks do not end");
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return pool == Pool.RAFT || pool == Pool.TIMER
        ? replica.timers
        : Schedulers.fromExecutor(executor(pool));
  }

  @Override
  public Scheduler scheduler(Pool pool, int worker) {
    return pool == Pool.RAFT && worker == 1 ? secondWorker : scheduler(pool);
  }

  @Override
  public long nanoTime() {
    return replica.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return replica.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return replica.random();
  }

  private HostTransport recordingTransport() {
    return (HostTransport)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {HostTransport.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "sendNotice" -> sent.add((Message) arguments[0]);
                  case "send", "sendSnapshot" -> sent.add((Message) arguments[1]);
                  case "isConnected" -> !disconnected.contains((MemberId) arguments[0]);
                  case "receiveProgress" -> receiveProgress;
                  default -> null;
                });
  }
}
