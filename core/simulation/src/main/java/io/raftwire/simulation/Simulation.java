// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation;

import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.scenario.Runner;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster of production nodes on one thread, with a simulated clock, network and file
 * system. A seed picks the cluster size, the limits, the workload and the faults, and always gives
 * the same run.
 *
 * <pre>{@code
 * Simulation.of(Sum::new, Codec.LONG, Codec.LONG)
 *     .withCommands(random -> random.nextLong(100))
 *     .withState(Sum::value)
 *     .run(1, 100)
 *     .assertNoViolations();
 * }</pre>
 *
 * <p>A run checks that replicas agree, that histories are linearizable, that a successful command
 * is applied once and a definitely failed one never, that no node stops without a cause, that disk
 * use is bounded, and that a healthy majority serves requests. So it also finds a non-deterministic
 * {@code apply} and an incomplete snapshot.
 *
 * <p>The members' wall clocks differ, and jump in both directions. They also jump to your state
 * machine's {@link StateMachine#nextDeadline next deadline}, so one that is days away fires within
 * a run.
 *
 * <p>Your state machine sees only real temporary paths. A {@link DurableStateMachine} keeps its
 * directory across restarts, and a crash calls its {@code close()} without {@code sync()}.
 *
 * <p>Instances are immutable. The nodes log as usual; set the logger {@code io.raftwire} to {@code
 * OFF} for speed. A simulation sets Reactor's global {@code onErrorDropped} hook, and resets it
 * afterwards.
 *
 * @param <C> the command type
 * @param <R> the result type
 * @param <S> the state machine's type
 */
public final class Simulation<C, R extends @Nullable Object, S extends StateMachine<C, R>> {

  private final @Nullable Machines<C, R, S> machines;
  private final @Nullable Function<RandomGenerator, C> commands;
  private final @Nullable Function<S, Object> state;
  private final @Nullable Function<@Nullable Consumer<String>, Runner> scenario;
  private final boolean mayReadClock;
  private final int threads;
  private final @Nullable Consumer<String> trace;

  private record Machines<C, R extends @Nullable Object, S>(
      Supplier<S> supplier,
      @Nullable Supplier<? extends S> next,
      Codec<C> commands,
      Codec<R> results) {}

  private Simulation(
      @Nullable Machines<C, R, S> machines,
      @Nullable Function<RandomGenerator, C> commands,
      @Nullable Function<S, Object> state,
      @Nullable Function<@Nullable Consumer<String>, Runner> scenario,
      boolean mayReadClock,
      int threads,
      @Nullable Consumer<String> trace) {
    this.machines = machines;
    this.commands = commands;
    this.state = state;
    this.scenario = scenario;
    this.mayReadClock = mayReadClock;
    this.threads = threads;
    this.trace = trace;
  }

  /**
   * Returns a simulation of your state machine. It needs {@link #withCommands} and {@link
   * #withState}.
   *
   * @param stateMachines returns a new instance in its initial state, for each start of a node
   * @param commands encodes commands
   * @param results encodes results; replicas' results are compared in this form
   */
  public static <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      Simulation<C, R, S> of(Supplier<S> stateMachines, Codec<C> commands, Codec<R> results) {
    Machines<C, R, S> machines =
        new Machines<>(
            Objects.requireNonNull(stateMachines, "stateMachines"),
            null,
            Objects.requireNonNull(commands, "commands"),
            Objects.requireNonNull(results, "results"));
    return new Simulation<>(machines, null, null, null, false, 1, null);
  }

  /**
   * Returns a simulation of Raftwire itself. The seed picks one of four state machines: in memory
   * with a file or a directory as its snapshot, or durable with or without commits of its own.
   */
  public static Simulation<?, ?, ?> builtIn() {
    return new Simulation<Long, Long, StateMachine<Long, Long>>(
        null, null, null, Runner::ofNodes, false, 1, null);
  }

  /**
   * Returns a simulation of Raftwire's {@link RaftHost}: 3 to 5 hosts with 3 to 12 groups, which
   * are created, stopped, moved and removed. Each group has one of the state machines of {@link
   * #builtIn}. Besides each group's checks, a run checks that a removed replica never comes back,
   * that a failing state machine stops its group only, that idle groups sleep and still replace a
   * lost leader, and that leaders are balanced and leave a host that stops. Hosts are also removed,
   * and lose their disks.
   */
  public static Simulation<?, ?, ?> builtInHosts() {
    return new Simulation<Long, Long, StateMachine<Long, Long>>(
        null, null, null, Runner::ofHosts, false, 1, null);
  }

  /**
   * Returns a simulation of a careless operator, with up to three clusters of nodes or of hosts on
   * one network. The operator wipes directories, changes addresses, repeats and interrupts
   * commands, restores and forces beside a live cluster, and moves replicas during a replacement.
   * Besides each group's checks, a run checks that each founding yields at most one cluster, that
   * waiting for readiness loses no quorum, and that every voter exists at the end. Every third seed
   * instead has up to nine hosts in three zones, loses zones, and checks where the replicas go.
   */
  public static Simulation<?, ?, ?> builtInDeployments() {
    return new Simulation<Long, Long, StateMachine<Long, Long>>(
        null, null, null, Runner::ofDeployments, false, 1, null);
  }

  /**
   * Returns a copy with a workload.
   *
   * @param commands returns the next command, using no other source of randomness
   */
  @CheckReturnValue
  public Simulation<C, R, S> withCommands(Function<RandomGenerator, C> commands) {
    Objects.requireNonNull(commands, "commands");
    return new Simulation<>(machines, commands, state, scenario, mayReadClock, threads, trace);
  }

  /**
   * Returns a copy that compares replicas by a view of their state.
   *
   * @param state returns a view of the whole state, which is compared with {@code equals}. Maps and
   *     collections are copied; any other object that changes later is a violation. Called after
   *     each batch of commands, after each restore, and for reads.
   */
  @CheckReturnValue
  public Simulation<C, R, S> withState(Function<S, Object> state) {
    Objects.requireNonNull(state, "state");
    return new Simulation<>(machines, commands, state, scenario, mayReadClock, threads, trace);
  }

  /**
   * Returns a copy in which the members are upgraded one by one during the faults. A run fails if
   * the next release applies or replays a command differently, unless a higher {@link
   * StateMachine#rulesVersion} is in force.
   *
   * @param nextRelease returns a new state machine for each start after the upgrade. Its class must
   *     extend {@code S}, so give the releases a common supertype.
   * @throws IllegalStateException if this is a built-in simulation
   */
  @CheckReturnValue
  public Simulation<C, R, S> withUpgrade(Supplier<? extends S> nextRelease) {
    Objects.requireNonNull(nextRelease, "nextRelease");
    if (machines == null) {
      throw new IllegalStateException("simulation: built in (expected: one from Simulation.of)");
    }
    Machines<C, R, S> both =
        new Machines<>(machines.supplier(), nextRelease, machines.commands(), machines.results());
    return new Simulation<>(both, commands, state, scenario, mayReadClock, threads, trace);
  }

  /**
   * Returns a copy that allows the state machine to read the system's clocks, for one that only
   * logs or measures with them.
   *
   * <p>Otherwise a run fails if the state machine's constructors, {@code apply}, {@code
   * onDeadline}, {@code nextDeadline}, {@code flush} or {@code restore} can reach a call such as
   * {@code System.currentTimeMillis()}, {@code System.nanoTime()} or {@code Instant.now()}. The
   * search reads the class files in the state machine's own jar or directory. It does not follow a
   * call of another object's interface to the implementations.
   */
  @CheckReturnValue
  public Simulation<C, R, S> withSystemClock() {
    return new Simulation<>(machines, commands, state, scenario, true, threads, trace);
  }

  /**
   * Returns a copy that runs this many seeds at the same time, which does not change the report.
   * Default 1.
   */
  @CheckReturnValue
  public Simulation<C, R, S> withThreads(int threads) {
    if (threads < 1) {
      throw new IllegalArgumentException("threads: " + threads + " (expected: at least 1)");
    }
    return new Simulation<>(machines, commands, state, scenario, mayReadClock, threads, trace);
  }

  /**
   * Returns a copy with a consumer of one line per message, request and fault, such as {@code
   * System.out::println}. It does not change the runs, which then take place one at a time.
   */
  @CheckReturnValue
  public Simulation<C, R, S> withTrace(Consumer<String> lines) {
    Objects.requireNonNull(lines, "lines");
    return new Simulation<>(machines, commands, state, scenario, mayReadClock, threads, lines);
  }

  /**
   * Runs consecutive seeds on threads of their own, and blocks until all have finished.
   *
   * <p>A task that does not return within a minute, such as an endless loop in {@code apply}, is a
   * violation of its seed. Its daemon thread is interrupted and abandoned, and no further seed
   * starts.
   *
   * @param runs at least 1
   * @throws IllegalStateException if {@link #withCommands} or {@link #withState} is missing
   */
  public Report run(long firstSeed, int runs) {
    if (runs < 1) {
      throw new IllegalArgumentException("runs: " + runs + " (expected: at least 1)");
    }
    Runner runner =
        scenario != null ? scenario.apply(trace) : Runner.ofNodes(applications(), trace);
    return runner.run(firstSeed, runs, trace == null ? threads : 1);
  }

  private Function<RandomGenerator, Application<?, ?, ?>> applications() {
    Machines<C, R, S> machines = Objects.requireNonNull(this.machines);
    if (commands == null || state == null) {
      throw new IllegalStateException(
          (commands == null ? "commands" : "state") + ": not set (expected: a function)");
    }
    Application<C, R, S> application =
        new Application<>(
            machines.supplier(),
            machines.next(),
            machines.commands(),
            machines.results(),
            commands,
            state,
            true,
            mayReadClock);
    return random -> application;
  }

  /**
   * The first failed check of a run.
   *
   * @param seed the run's seed
   * @param message what was violated. A name such as {@code 3.2} is the second start of member 3.
   * @param cause the exception that revealed it, if any
   */
  public record Violation(long seed, String message, @Nullable Throwable cause) {

    /**
     * Only Raftwire creates instances.
     *
     * @hidden
     */
    @InternalApi
    public Violation {}

    @Override
    public String toString() {
      return "seed " + seed + ": " + message;
    }
  }

  /**
   * The outcome of a range of seeds.
   *
   * @param runs the number of runs that took place
   * @param violations at most one per run, in the order of the seeds
   * @param digest a hash of all traces, which is the same whenever the range is run
   * @param counters how often each fault and rare state occurred, in the order of their names
   * @param probes how often each marked guard or rare branch of the node was reached, in the order
   *     of their names. A built-in simulation also lists those that it should have reached, with 0.
   */
  public record Report(
      int runs,
      List<Violation> violations,
      long digest,
      Map<String, Long> counters,
      Map<String, Long> probes) {

    // Fewer seeds may miss a rare branch by chance.
    private static final int RUNS_FOR_ALL_PROBES = 1000;

    /**
     * Copies the collections.
     *
     * @hidden
     */
    @InternalApi
    public Report {
      violations = List.copyOf(violations);
      counters = Collections.unmodifiableMap(new TreeMap<>(counters));
      probes = Collections.unmodifiableMap(new TreeMap<>(probes));
    }

    /** Returns the probes that were never reached, or none if there were fewer than 1,000 runs. */
    public List<String> missedProbes() {
      return runs < RUNS_FOR_ALL_PROBES
          ? List.of()
          : probes.entrySet().stream()
              .filter(probe -> probe.getValue() == 0)
              .map(Map.Entry::getKey)
              .toList();
    }

    /**
     * Checks that all runs passed, and that there are no {@link #missedProbes}.
     *
     * @throws AssertionError with the first violation, how to replay it, and up to 20 failed seeds,
     *     or with the missed probes
     */
    public void assertNoViolations() {
      if (!violations.isEmpty()) {
        Violation first = violations.get(0);
        throw new AssertionError(
            String.format(
                Locale.ROOT,
                "%d of %d runs failed; %s%nFailed seeds: %s%nReplay it with .withTrace(System.out::println).run(%dL, 1)",
                violations.size(),
                runs,
                first,
                violations.stream().map(Violation::seed).limit(20).toList(),
                first.seed()),
            first.cause());
      } else if (!missedProbes().isEmpty()) {
        throw new AssertionError(runs + " runs never reached the probes " + missedProbes());
      }
    }

    /** Returns one line with the number of runs, the number of violations and the digest. */
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "runs=%d violations=%d digest=%016x", runs, violations.size(), digest);
    }
  }
}
