// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.runtime;

import io.raftwire.internal.ContextFreeScheduler;
import io.raftwire.raft.internal.concurrent.EventLoopOffer;
import io.raftwire.raft.internal.concurrent.SerialExecutor;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.spi.Environment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The system's clock and randomness, and one daemon thread per worker, started on demand. No
 * caller's thread-local values reach the threads, and their context class loader is that of the
 * thread that has built the node.
 *
 * <p>The first Raft worker runs its tasks on an offered event loop. Its own thread then only keeps
 * the timers, and takes over again when the transport stops.
 */
public final class SystemEnvironment implements Environment {

  private static final int POOLS = Pool.values().length;

  static {
    // On a results thread, block() must fail at once, since it would wait for its own thread.
    // Reactor's NonBlocking interface would make BlockHound report the executor's wait for tasks.
    Schedulers.registerNonBlockingThreadPredicate(isResultsThread());
  }

  private final String owner;
  private final ThreadFactory threads = ContextFreeScheduler.threads("raftwire");
  private final Map<Integer, Scheduler> schedulers = new ConcurrentHashMap<>();
  private final EventLoopOffer eventLoop = new EventLoopOffer();

  // Guarded by this.
  private final List<ScheduledThreadPoolExecutor> executors = new ArrayList<>();
  private long keepAliveMillis;
  private boolean released;

  /** Creates an environment whose threads are named after a member or host. */
  public SystemEnvironment(String owner) {
    this(owner, Duration.ofMinutes(1));
  }

  /**
   * Creates an environment whose threads, except the first apply thread, exit when idle so long.
   */
  public SystemEnvironment(String owner, Duration keepAlive) {
    this.owner = owner;
    this.keepAliveMillis = keepAlive.toMillis();
  }

  /**
   * Returns a predicate that consists of JDK classes only. Reactor keeps it forever, so a lambda
   * would keep this class's loader alive after an application is undeployed.
   */
  @SuppressWarnings("unchecked") // The handle takes a thread.
  private static Predicate<Thread> isResultsThread() {
    try {
      MethodHandles.Lookup jdk = MethodHandles.publicLookup();
      MethodHandle name =
          jdk.findVirtual(Thread.class, "getName", MethodType.methodType(String.class));
      MethodHandle startsWith =
          jdk.findVirtual(
              String.class, "startsWith", MethodType.methodType(boolean.class, String.class));
      return MethodHandleProxies.asInterfaceInstance(
          Predicate.class,
          MethodHandles.filterReturnValue(
              name, MethodHandles.insertArguments(startsWith, 1, Isolation.RESULTS_THREAD)));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  @Override
  public Scheduler scheduler(Pool pool) {
    return scheduler(pool, 0);
  }

  @Override
  @SuppressWarnings("EnumOrdinal") // Only a key of this object's own map.
  public Scheduler scheduler(Pool pool, int worker) {
    int slot = worker * POOLS + pool.ordinal();
    Scheduler scheduler = schedulers.get(slot);
    return scheduler != null ? scheduler : create(pool, worker, slot);
  }

  private synchronized Scheduler create(Pool pool, int worker, int slot) {
    Scheduler scheduler = schedulers.get(slot);
    if (scheduler != null) {
      return scheduler;
    }
    String name =
        "raftwire-"
            + pool.name().toLowerCase(Locale.ROOT)
            + "-"
            + owner
            + (worker == 0 ? "" : "-" + worker);
    ScheduledThreadPoolExecutor executor =
        new ScheduledThreadPoolExecutor(
            1,
            task -> {
              Thread thread = threads.newThread(task);
              thread.setName(name);
              return thread;
            });
    // Without this limit, a task that arrives while the idle thread exits can start a second
    // thread.
    executor.setMaximumPoolSize(1);
    executor.setRemoveOnCancelPolicy(true);
    executor.setKeepAliveTime(keepAliveMillis, TimeUnit.MILLISECONDS);
    // The state machine of a single node may be confined to its thread.
    executor.allowCoreThreadTimeOut(released || pool != Pool.APPLY || worker > 0);
    executors.add(executor);
    scheduler =
        pool == Pool.RAFT && worker == 0
            ? new ContextFreeScheduler(executor, onEventLoopOr(executor))
            : new ContextFreeScheduler(executor);
    schedulers.put(slot, scheduler);
    return scheduler;
  }

  @Override
  public void offerEventLoop(Executor offered) {
    eventLoop.accept(offered);
  }

  // Each turn has one task, so that the event loop reads its streams between two bursts.
  // The scheduler has already handled what a task throws.
  private Executor onEventLoopOr(Executor own) {
    return new SerialExecutor(turn -> eventLoop.execute(turn, own), 1, () -> {}, error -> {});
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  // The executors are never shut down, so a late request still gets its error.
  @Override
  public synchronized void release() {
    keepAliveMillis = 20;
    released = true;
    for (ScheduledThreadPoolExecutor executor : executors) {
      executor.setKeepAliveTime(keepAliveMillis, TimeUnit.MILLISECONDS);
      executor.allowCoreThreadTimeOut(true);
    }
  }
}
