// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.simulation.Simulation.Report;
import io.raftwire.simulation.Simulation.Violation;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.Probe;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Application;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Hooks;

/** Runs a range of seeds, and sums up their reports. */
public final class Runner {

  private static final ThreadLocal<SimulationLoop> CURRENT = new ThreadLocal<>();
  private static int runners; // guarded by Runner.class

  private final Scenario scenario;
  private final @Nullable Consumer<String> trace;
  private final List<Violation> violations = new ArrayList<>();
  private final Map<String, Long> counters = new TreeMap<>();
  private final Map<String, Long> probes = new TreeMap<>();
  private long digest;
  private int finished;

  /** What one seed does. */
  interface Scenario {
    void execute(SimulationLoop loop) throws IOException;
  }

  Runner(Scenario scenario, Enum<?>[] expected, @Nullable Consumer<String> trace) {
    this.scenario = scenario;
    this.trace = trace;
    Stream.of(expected).forEach(counter -> counters.put(counter.name(), 0L));
  }

  /** Lists the probes of a kind of run in the report, even if no seed reaches them. */
  private Runner expecting(Probe.Run kind) {
    kind.probes().forEach(probe -> probes.put(probe.name(), 0L));
    return this;
  }

  /**
   * Returns a runner of single nodes, for one call of {@link #run}.
   *
   * @param applications picks a run's application
   * @param trace receives the lines of the traces, if any
   */
  public static Runner ofNodes(
      Function<RandomGenerator, Application<?, ?, ?>> applications,
      @Nullable Consumer<String> trace) {
    return new Runner(
        loop -> new NodeRun(loop, applications.apply(loop.random)).execute(),
        Stream.of(Statistic.values(), NodeRecorder.Event.values())
            .flatMap(Stream::of)
            .toArray(Enum<?>[]::new),
        trace);
  }

  /** Returns a runner of single nodes with the built-in state machines. */
  public static Runner ofNodes(@Nullable Consumer<String> trace) {
    return ofNodes(Application::builtIn, trace).expecting(Probe.Run.NODES);
  }

  /** Returns a runner of hosts with many groups, for one call of {@link #run}. */
  public static Runner ofHosts(@Nullable Consumer<String> trace) {
    return ofHosts(
            (loop, settings) -> settings.vary(loop), hosts -> new HostRun(hosts).execute(), trace)
        .expecting(Probe.Run.HOSTS);
  }

  /**
   * Returns a runner of a script on hosts with many groups.
   *
   * @param settings overrides some of the settings that the seed has picked
   */
  static Runner ofHosts(
      Consumer<RunSettings> settings,
      Consumer<HostDriver> script,
      @Nullable Consumer<String> trace) {
    return ofHosts((loop, picked) -> settings.accept(picked), script, trace);
  }

  private static Runner ofHosts(
      BiConsumer<SimulationLoop, RunSettings> settings,
      Consumer<HostDriver> script,
      @Nullable Consumer<String> trace) {
    return new Runner(
        loop -> {
          RunSettings picked = RunSettings.forHosts(loop);
          settings.accept(loop, picked);
          HostDriver hosts = new HostDriver(loop, picked);
          try {
            script.accept(hosts);
          } finally {
            hosts.cluster.close();
          }
        },
        HostStatistic.values(),
        trace);
  }

  /** Returns a runner of deployments of nodes or hosts, for one call of {@link #run}. */
  public static Runner ofDeployments(@Nullable Consumer<String> trace) {
    return new Runner(
            loop -> {
              // By the seed, so that a series has a fixed share, and one can be picked by hand.
              if (loop.seed() % 3 == 0) {
                new ZoneRun(loop).execute();
              } else if (loop.seed() % 6 == 1) {
                new ConditionRun(loop).execute();
              } else {
                new DeploymentRun(loop).execute();
              }
            },
            Stream.of(
                    DeploymentRun.Step.values(),
                    DeploymentRun.State.values(),
                    ZoneRun.Step.values(),
                    ZoneRun.State.values(),
                    ConditionRun.Step.values(),
                    ConditionRun.State.values())
                .flatMap(Stream::of)
                .toArray(Enum<?>[]::new),
            trace)
        .expecting(Probe.Run.DEPLOYMENTS);
  }

  /** Runs the seeds on a number of threads, while the calling thread watches them. */
  public Report run(long firstSeed, int runs, int threads) {
    return run(firstSeed, runs, threads, Watchdog.PATIENCE);
  }

  /**
   * Runs the seeds, and starts no further one once a task has outlasted the watchdog's patience.
   */
  Report run(long firstSeed, int runs, int threads, int patience) {
    AtomicLong next = new AtomicLong();
    Map<Watchdog, CompletableFuture<Void>> workers = new LinkedHashMap<>();
    installHook();
    try {
      for (int i = 1; i <= Math.min(threads, runs); i++) {
        Watchdog watchdog = new Watchdog(patience);
        Runnable worker =
            () -> {
              for (long n = next.getAndIncrement(); n < runs; n = next.getAndIncrement()) {
                SimulationLoop loop = new SimulationLoop(firstSeed + n, trace);
                watchdog.watch(loop);
                runSeed(loop);
                watchdog.rest();
                if (!loop.isAbandoned()) {
                  add(loop.seed(), loop.report());
                }
              }
            };
        String name = "raftwire-simulation-" + i;
        workers.put(watchdog, CompletableFuture.runAsync(worker, task -> startDaemon(task, name)));
      }
      while (!workers.isEmpty()) {
        awaitAny(workers.values());
        for (Watchdog watchdog : List.copyOf(workers.keySet())) {
          Violation stuck = watchdog.inspect();
          if (stuck != null) {
            // A thread cannot be killed, so each further endless loop would take another core.
            next.set(runs);
            workers.remove(watchdog);
            add(stuck.seed(), new Report(1, List.of(stuck), 0, Map.of(), Map.of()));
          }
        }
      }
    } finally {
      next.set(runs);
      removeHook();
    }
    return report();
  }

  private static void startDaemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Waits for one interval of the watchdog at most, and removes the workers that have finished. */
  private static void awaitAny(Collection<CompletableFuture<Void>> workers) {
    try {
      CompletableFuture.anyOf(workers.toArray(CompletableFuture<?>[]::new))
          .get(Watchdog.INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
      workers.removeIf(worker -> worker.isDone() && !worker.isCompletedExceptionally());
    } catch (TimeoutException e) {
      // It is time for the next inspection.
    } catch (ExecutionException e) {
      throw new IllegalStateException("a thread of the simulation has failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("the simulation was interrupted", e);
    }
  }

  private synchronized Report report() {
    violations.sort(Comparator.comparingLong(Violation::seed));
    return new Report(finished, violations, digest, counters, probes);
  }

  private void runSeed(SimulationLoop loop) {
    CURRENT.set(loop);
    try {
      loop.print("seed " + loop.seed());
      scenario.execute(loop);
    } catch (IOException | RuntimeException | Error e) {
      loop.violation("the run failed", e);
    } finally {
      CURRENT.remove();
    }
  }

  private synchronized void add(long seed, Report report) {
    // A sum, so that the order in which threads finish does not matter.
    digest += SimulationLoop.mix(report.digest(), seed);
    finished++;
    violations.addAll(report.violations());
    report.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
    report.probes().forEach((name, count) -> probes.merge(name, count, Long::sum));
  }

  private static synchronized void installHook() {
    if (runners++ == 0) {
      Hooks.onErrorDropped(Runner::dropped);
    }
  }

  private static synchronized void removeHook() {
    if (--runners == 0) {
      Hooks.resetOnErrorDropped();
    }
  }

  private static void dropped(Throwable error) {
    SimulationLoop loop = CURRENT.get();
    if (loop == null) {
      LoggerFactory.getLogger(Runner.class).error("Reactor dropped an error", error);
    } else if (!loop.draining) {
      loop.violation("Reactor dropped an error", error);
    }
  }
}
