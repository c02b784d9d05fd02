// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.kernel;

import io.raftwire.simulation.Simulation.Report;
import io.raftwire.simulation.Simulation.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A run's clock, event queue, randomness, trace and verdict. Times are in nanoseconds. */
public final class SimulationLoop {

  /** Far above what a run needs, so reaching it means that something spins. */
  private static final int MAX_EVENTS = 3_000_000;

  /** Far above how often one task reads its clock or schedules another one. */
  private static final int MAX_CALLS_PER_EVENT = 1_000_000;

  private record Event(long time, long sequence, Runnable action) implements Comparable<Event> {
    @Override
    public int compareTo(Event other) {
      return time != other.time
          ? Long.compare(time, other.time)
          : Long.compare(sequence, other.sequence);
    }
  }

  public final SplittableRandom random;
  private final long seed;
  private final @Nullable Consumer<String> trace;
  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Map<String, Long> counters = new HashMap<>();
  private final Map<String, Long> probes = new HashMap<>();
  private long now;
  private long sequence;
  private long digest;
  private @Nullable Violation violation;
  private int calls;

  // Shared with the watchdog's thread.
  private final AtomicLong eventsRun = new AtomicLong();
  private volatile boolean abandoned;

  /** Whether the tasks of a killed process are running, whose errors do not count. */
  public boolean draining;

  /** The most milliseconds by which any wall clock has been ahead of {@link #millis}. */
  public long maxClockOffset;

  public SimulationLoop(long seed, @Nullable Consumer<String> trace) {
    this.seed = seed;
    this.random = new SplittableRandom(seed);
    this.trace = trace;
  }

  public long now() {
    return now;
  }

  /** Returns the time of a wall clock that has never jumped, in milliseconds since 1970. */
  public long millis() {
    return 1_700_000_000_000L + now / 1_000_000;
  }

  public long seed() {
    return seed;
  }

  /** Returns how many events have started; from any thread. */
  public long eventsRun() {
    return eventsRun.get();
  }

  /** Makes the run fail at its next call of the simulator; from any thread. */
  public void abandon() {
    abandoned = true;
  }

  public boolean isAbandoned() {
    return abandoned;
  }

  /** Throws out of a task that keeps calling the simulator, before it has filled the heap. */
  void called() {
    if (++calls > MAX_CALLS_PER_EVENT || abandoned) {
      AssertionError stack = new AssertionError("an endless loop");
      violation("a task does not return", stack);
      throw stack;
    }
  }

  public void after(long delay, Runnable action) {
    called();
    events.add(new Event(now + Math.max(0, delay), sequence++, action));
  }

  /** Repeats an action at random intervals around a mean, as long as a condition holds. */
  public void repeat(long mean, BooleanSupplier condition, Runnable action) {
    after(
        between(0, 2 * mean),
        () -> {
          if (condition.getAsBoolean()) {
            action.run();
            repeat(mean, condition, action);
          }
        });
  }

  /** Runs events for some time, or until a violation. */
  public void run(long duration) {
    long deadline = now + duration;
    while (violation == null && !events.isEmpty() && events.element().time <= deadline) {
      Event event = events.remove();
      now = event.time;
      calls = 0;
      eventsRun.lazySet(eventsRun.get() + 1);
      event.action.run();
      if (sequence > MAX_EVENTS) {
        violation("the run does not finish within " + MAX_EVENTS + " events: a task spins");
      }
    }
    now = deadline;
  }

  public boolean chance(double probability) {
    return probability > 0 && random.nextDouble() < probability;
  }

  /** Returns a value from an inclusive range. */
  public long between(long min, long max) {
    return min + random.nextLong(max - min + 1);
  }

  /** Returns a value up to a maximum, mostly a small one. */
  public long skewed(long max) {
    return between(0, max >> random.nextInt(6));
  }

  public <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  public <T> List<T> shuffled(Collection<T> values) {
    List<T> result = new ArrayList<>(values);
    for (int i = result.size() - 1; i > 0; i--) {
      Collections.swap(result, i, random.nextInt(i + 1));
    }
    return result;
  }

  /** Adds a line to the trace; it must be the same in every JVM. */
  public void note(String line) {
    hash(line.hashCode());
    print(line);
  }

  public void hash(long value) {
    digest = mix(digest + now, value);
  }

  public static long mix(long hash, long value) {
    long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L + 1;
    return mixed ^ (mixed >>> 29);
  }

  public boolean tracing() {
    return trace != null;
  }

  /** Shows a line that is not part of the digest. */
  public void print(String line) {
    if (trace != null) {
      trace.accept(String.format(Locale.ROOT, "%10.3f ms  %s", now / 1e6, line));
    }
  }

  public void count(Enum<?> counter) {
    counters.merge(counter.name(), 1L, Long::sum);
  }

  public long countOf(Enum<?> counter) {
    return counters.getOrDefault(counter.name(), 0L);
  }

  /** Returns how often the nodes have reached a probe. */
  public long reached(Probe probe) {
    return probes.getOrDefault(probe.name(), 0L);
  }

  void reach(Probe probe) {
    if (probes.merge(probe.name(), 1L, Long::sum) == 1) {
      print("  probe " + probe);
    }
  }

  public void violation(String message) {
    violation(message, null);
  }

  /** Records the first violation, which stops the run after the current event. */
  public void violation(String message, @Nullable Throwable cause) {
    if (violation == null) {
      violation = new Violation(seed, cause == null ? message : message + ": " + cause, cause);
      print("VIOLATION " + violation);
    }
  }

  public boolean failed() {
    return violation != null;
  }

  public Report report() {
    return new Report(
        1, violation == null ? List.of() : List.of(violation), digest, counters, probes);
  }
}
