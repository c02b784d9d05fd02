// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBufUtil;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.node.Positions;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks replicas and clients against the one sequence of applied commands. That sequence is also
 * the witness of linearizability: a command takes effect when the first replica applies it, and a
 * read must see every command that took effect before the read began.
 *
 * <p>A replica's <em>position</em> is that of the last command or deadline in its state.
 */
public final class History {

  /** The node's tolerance for clocks, and a margin for the drift of its estimates. */
  public static final long TOLERANCE_MILLIS = 1100;

  /** Stands for an operation's number in a call of {@code onDeadline}. */
  public static final long DEADLINE = -1;

  // A former cluster may go on for much longer than a run lasts.
  private static final long FORMER_MARGIN = Positions.of(1L << 31);

  /** A state, and its hash code when it was recorded. */
  private record Recorded(Object state, int hash) {}

  /** A client's command, which may be proposed several times if it has a request id. */
  public static final class Operation {
    public final long number;
    public final boolean hasRequestId;
    private final List<Step> steps = new ArrayList<>(1);

    /** The number of its proposals that have not failed definitely. */
    private int possible;

    /** The command before it in a stream. */
    private @Nullable Operation previous;

    private Operation(long number, boolean hasRequestId) {
      this.number = number;
      this.hasRequestId = hasRequestId;
    }
  }

  /** A command's encoded result, which may be null, or the message of its rejection. */
  public record Outcome(boolean rejected, @Nullable ByteString value) {
    @Override
    public String toString() {
      if (value == null) {
        return "null";
      }
      return rejected
          ? "a rejection (" + value.toStringUtf8() + ")"
          : "0x" + ByteBufUtil.hexDump(value.toByteArray());
    }
  }

  private static final class Step {
    final long at;
    final long term;
    final long operation;
    final long requestIdsBefore;
    @Nullable Outcome outcome;
    @Nullable Instant time;
    @Nullable ByteString command;
    int rulesVersion = -1;

    Step(long at, long term, long operation, long requestIdsBefore) {
      this.at = at;
      this.term = term;
      this.operation = operation;
      this.requestIdsBefore = requestIdsBefore;
    }

    boolean rejected() {
      return outcome != null && outcome.rejected;
    }
  }

  private final SimulationLoop loop;
  private final int retainedRequestIds;
  private final List<Operation> operations = new ArrayList<>();
  private final NavigableMap<Long, Step> steps = new TreeMap<>();
  private final Map<Long, Recorded> states = new HashMap<>();
  // The horizon by the time of the loop.
  private final NavigableMap<Long, Long> horizons = new TreeMap<>();
  private long savedPosition;
  private long requestIds;
  private long horizon;
  private Instant latestTime = Instant.EPOCH;
  private long timedSteps;
  private int rulesVersion;
  private boolean resetExpected;
  private boolean inherited;
  private boolean restored;
  private boolean upgrades;
  private @Nullable History ancestor;
  // The history of the data with which this cluster was founded, until it applies a command itself.
  private @Nullable History origin;
  // The origin may go on, but its later commands are not in the copy.
  private int inheritedOperations;
  // The steps of the origin, whose positions no later command of this cluster may use.
  private NavigableMap<Long, Step> formerSteps = new TreeMap<>();

  public History(SimulationLoop loop, int retainedRequestIds) {
    this.loop = loop;
    this.retainedRequestIds = retainedRequestIds;
  }

  /**
   * Starts this history with a copy of another cluster's data. The copy reaches at least a
   * position, and its log may hold any command that was proposed so far.
   */
  public void inherit(History source, long position) {
    origin = source;
    formerSteps = source.steps;
    inherited = true;
    inheritedOperations = source.operations.size();
    horizon = position;
    ancestor = source;
    source.operations.forEach(each -> newOperation(each.hasRequestId).possible = each.possible);
  }

  public Operation newOperation(boolean hasRequestId) {
    Operation operation = new Operation(operations.size(), hasRequestId);
    operations.add(operation);
    return operation;
  }

  /** Notes that an operation must not be applied unless another one was applied before. */
  public void ordered(Operation previous, Operation operation) {
    operation.previous = previous;
  }

  /** Returns the first outcome of an operation, or null if it has none yet. */
  public @Nullable Outcome outcome(Operation operation) {
    return operation.steps.isEmpty() ? null : operation.steps.get(0).outcome;
  }

  /** Returns the position at which an operation was first applied. */
  public long position(Operation operation) {
    return operation.steps.get(0).at;
  }

  public void proposed(Operation operation) {
    operation.possible++;
  }

  public void failedDefinitely(Operation operation) {
    operation.possible--;
    checkPossible(operation);
  }

  /** Checks a client's result, on a member at a position. */
  public void succeeded(Operation operation, Outcome outcome, long position) {
    for (Step step : operation.steps) {
      if (outcome.equals(step.outcome)) {
        if (position < step.at && !step.rejected()) {
          loop.violation("command " + operation.number + " completed before its member applied it");
        }
        return;
      }
    }
    loop.violation(
        "command "
            + operation.number
            + " completed with "
            + outcome
            + ", but apply returned "
            + operation.steps.stream().map(step -> String.valueOf(step.outcome)).toList());
  }

  /** Checks that a replica at a position is about to apply the next command of the sequence. */
  public void applying(Object replica, long position, long at, long term, long number) {
    Step next = next(position, at);
    if (next == null && at > position) {
      append(at, term, number);
    } else if (next == null || next.at != at || next.operation != number) {
      loop.violation(
          String.format(
              Locale.ROOT,
              "replicas disagree: after position %d, %s applies %s at position %d (expected: %s)",
              position,
              replica,
              describe(number),
              at,
              next == null
                  ? "a later position"
                  : describe(next.operation) + " at position " + next.at));
    }
  }

  private static String describe(long number) {
    return number == DEADLINE ? "a deadline" : "command " + number;
  }

  /** Returns whether this history has started with another cluster's data. */
  public boolean isInherited() {
    return inherited;
  }

  /** Returns the history of the cluster with whose data this one has started, if there is one. */
  public @Nullable History ancestor() {
    return ancestor;
  }

  /** Notes that replicas may run different releases. */
  public void expectUpgrade() {
    upgrades = true;
  }

  /** Lets the time go back once, because it is being reset, or else no longer. */
  public void expectReset(boolean expected) {
    resetExpected = expected;
  }

  /**
   * Checks the time of the step that a replica is applying, given the milliseconds by which the
   * clocks of a majority have been ahead.
   */
  public void timed(Object replica, long at, Instant time, LongSupplier quorumOffset) {
    Step step = steps.get(at);
    if (step == null) {
      return; // reported by applying()
    }
    String problem = null;
    if (step.time == null) {
      step.time = time;
      latestTime = time;
      timedSteps++;
      Map.Entry<Long, Step> previous = steps.lowerEntry(at);
      Instant before = previous == null ? null : previous.getValue().time;
      Instant latest = Instant.ofEpochMilli(loop.millis() + quorumOffset.getAsLong());
      if (before != null && time.isBefore(before)) {
        problem = resetExpected ? null : "goes back from " + before;
        resetExpected = false;
      }
      if (time.isAfter(latest.plusMillis(TOLERANCE_MILLIS))) {
        problem = "is ahead of the clocks of a majority, which have reached " + latest;
      } else if (time.equals(Instant.EPOCH)) {
        problem = "is not set";
      }
    } else if (!time.equals(step.time)) {
      problem = "differs from the earlier " + step.time;
    }
    if (problem != null) {
      loop.violation("at position " + at + " of " + replica + ", the time " + time + " " + problem);
    }
  }

  /** Checks the rules of the step that a replica is applying, given the latest ones that it has. */
  public void ruled(Object replica, long at, int version, int known) {
    Step step = steps.get(at);
    if (step == null) {
      return; // reported by applying()
    }
    if (step.rulesVersion < 0) {
      rulesVersion = Math.max(rulesVersion, version);
      step.rulesVersion = rulesVersion;
    }
    if (version != step.rulesVersion || version > known) {
      loop.violation(
          "at position %d, %s follows the rules of version %d (expected: %d, and at most its own, %d)"
              .formatted(at, replica, version, step.rulesVersion, known));
    }
  }

  /** Returns the rules version of the latest step. */
  public int rulesVersion() {
    return rulesVersion;
  }

  /** Returns the number of steps that have got a time. */
  public long timedSteps() {
    return timedSteps;
  }

  /** Returns the time of the latest step. */
  public Instant time() {
    return latestTime;
  }

  /** Returns the next step. A store need not record rejected commands, so they may be skipped. */
  private @Nullable Step next(long position, long at) {
    Map.Entry<Long, Step> next = steps.higherEntry(position);
    while (next != null && next.getKey() < at && next.getValue().rejected()) {
      next = steps.higherEntry(next.getKey());
    }
    return next == null ? null : next.getValue();
  }

  private void append(long at, long term, long number) {
    if (origin != null) {
      // A store need not record rejected commands, but a new member finds them in the log.
      origin.steps.headMap(at).values().stream()
          .filter(step -> step.rejected() && step.operation < inheritedOperations)
          .forEach(step -> steps.putIfAbsent(step.at, step));
      origin = null;
    }
    if (number == DEADLINE) {
      loop.count(Statistic.DEADLINE_FIRED);
      steps.put(at, new Step(at, term, DEADLINE, requestIds));
      return;
    }
    Operation operation = operations.get((int) number);
    if (number >= inheritedOperations && formerSteps.ceilingKey(at - FORMER_MARGIN) != null) {
      loop.violation(
          "command " + number + " has the position " + at + ", which the former cluster may reach");
    }
    Operation previous = operation.previous;
    if (previous != null && previous.steps.isEmpty()) {
      loop.violation(
          "command " + operation.number + " was applied before its predecessor " + previous.number);
    }
    if (!operation.steps.isEmpty()) {
      Step earlier = operation.steps.get(operation.steps.size() - 1);
      if (operation.hasRequestId && requestIds - earlier.requestIdsBefore > retainedRequestIds) {
        loop.count(Statistic.REQUEST_ID_EXPIRED);
      } else {
        loop.violation(
            "command " + operation.number + " was applied twice: " + earlier.at + ", " + at);
      }
    }
    Step step = new Step(at, term, operation.number, requestIds);
    requestIds += operation.hasRequestId ? 1 : 0;
    steps.put(at, step);
    operation.steps.add(step);
    checkPossible(operation);
  }

  private void checkPossible(Operation operation) {
    if (operation.steps.size() > operation.possible) {
      loop.violation(
          "command "
              + operation.number
              + " was applied more often than it was proposed without a definite failure");
    }
  }

  public void applied(Object replica, long at, Outcome outcome) {
    Step step = steps.get(at);
    if (step == null) {
      return; // reported by applying()
    }
    if (step.outcome == null) {
      step.outcome = outcome;
      horizon = outcome.rejected ? horizon : Math.max(horizon, at);
      horizons.put(loop.now(), horizon);
    } else if (!step.outcome.equals(outcome)) {
      diverged(replica, "result", at, outcome, step.outcome);
    }
  }

  public void state(Object replica, long position, Object state) {
    Object expected = recorded(position);
    if (expected == null) {
      states.put(floor(position), new Recorded(state, state.hashCode()));
    } else if (!expected.equals(state)) {
      diverged(replica, "state", position, state, expected);
    }
  }

  /** Checks a state that came from a snapshot or from a durable store. */
  public void recovered(Object replica, long position, Object state, boolean fromSnapshot) {
    restored |= position > 0;
    if (origin != null) {
      steps.putAll(origin.steps.headMap(position, true));
      states.computeIfAbsent(floor(position), origin.states::get);
    }
    Object expected = recorded(position);
    if (expected != null && !expected.equals(state)) {
      loop.violation(
          String.format(
              Locale.ROOT,
              "%s: at position %d, %s has the state %s (expected: %s)",
              fromSnapshot
                  ? "the snapshot is incomplete, or restore does not replace the whole state"
                  : "the store does not match the position that open returned",
              position,
              replica,
              state,
              expected));
    }
  }

  private @Nullable Object recorded(long position) {
    Recorded recorded = states.get(floor(position));
    if (recorded != null && recorded.state.hashCode() != recorded.hash) {
      loop.violation(
          "the function of Simulation.withState returns a live view: its value at position "
              + position
              + " has since changed to "
              + recorded.state
              + " (expected: a copy of each mutable object)");
    }
    return recorded == null ? null : recorded.state;
  }

  private long floor(long position) {
    return Objects.requireNonNullElse(steps.floorKey(position), 0L);
  }

  private void diverged(Object replica, String what, long at, Object actual, Object expected) {
    loop.violation(
        String.format(
            Locale.ROOT,
            "apply is not deterministic%s: at position %d, %s has the %s %s (expected: %s)",
            (restored ? ", or depends on something that snapshots and the state's view omit" : "")
                + (upgrades ? ", or the next release changes a rule without a rulesVersion" : ""),
            at,
            replica,
            what,
            actual,
            expected));
  }

  /** Returns the position that a linearizable read must reach if it begins now. */
  public long horizon() {
    return horizon;
  }

  /** Returns 1, or any position of this cluster up to the horizon, mostly a recent one. */
  public long anyPosition() {
    long first = steps.isEmpty() ? 1 : Math.max(1, steps.firstKey() - Positions.PER_ENTRY);
    return horizon < first || loop.chance(0.1)
        ? 1
        : loop.chance(0.5) ? loop.between(first, horizon) : horizon - loop.skewed(horizon - first);
  }

  /** Returns the position that a read must reach on a copy of the log up to a position. */
  public long horizon(long at) {
    Step last = steps.get(floor(Math.min(at, horizon)));
    return last == null ? 0 : last.rejected() ? horizon(last.at - 1) : last.at;
  }

  public void read(Object replica, String kind, long horizonAtStart, long position) {
    if (position < horizonAtStart) {
      loop.violation(
          String.format(
              Locale.ROOT,
              "not linearizable: a %s read on %s saw position %d (expected: at least %d)",
              kind,
              replica,
              position,
              horizonAtStart));
    }
  }

  /** Checks that a leader that calls itself ready has applied the commands of earlier terms. */
  public void readyToLead(Object replica, long position, long term) {
    Step next = next(position, Long.MAX_VALUE);
    if (next != null && next.outcome != null && next.term < term) {
      loop.violation(replica + " is ready to lead term " + term + " without position " + next.at);
    }
  }

  /** Checks an entry that was read from a log. */
  public void logged(Object replica, long index, long term) {
    Step step = steps.get(floor(Positions.of(index)));
    if (step != null && Positions.entryIndex(step.at) == index && step.term != term) {
      loop.violation(
          "the log of "
              + replica
              + " has index "
              + index
              + " in term "
              + term
              + " (expected: "
              + step.term
              + ")");
    }
  }

  /** Notes the bytes of the command that a replica is applying. */
  public void command(long at, ByteString bytes) {
    Step step = steps.get(at);
    if (step != null) {
      step.command = bytes;
    }
  }

  /** Returns what a feed from a position must emit first, or null if nothing is applied there. */
  @SuppressWarnings("NullAway") // It does not read the type argument of a constructor call.
  public @Nullable Applied<ByteString, @Nullable Void> effectFrom(long position) {
    Step step = next(position - 1, Long.MAX_VALUE);
    return step == null || step.outcome == null
        ? null
        : new Applied<ByteString, @Nullable Void>(
            step.at,
            step.term,
            step.time,
            Math.max(0, step.rulesVersion),
            Optional.ofNullable(step.command),
            null);
  }

  /** Notes that a snapshot or a store has the state at a position. */
  public void saved(long position) {
    savedPosition = Math.max(savedPosition, position);
  }

  /** Returns the highest position that any snapshot or store has had. */
  public long savedPosition() {
    return savedPosition;
  }

  /** Returns the position that a read of a max age in nanoseconds must reach if it begins now. */
  public long horizonBefore(long age) {
    Map.Entry<Long, Long> earlier = horizons.lowerEntry(loop.now() - age);
    return earlier == null ? 0 : earlier.getValue();
  }

  /** Checks an element of a node's feed, after the previous one's position or 0. */
  public void published(Object replica, long previous, long at, long number) {
    Step step = previous == 0 ? steps.get(at) : next(previous, Long.MAX_VALUE);
    if (step == null || step.at != at || step.operation != number || step.rejected()) {
      loop.violation("applied() of " + replica + " emitted position " + at + " after " + previous);
    }
  }
}
