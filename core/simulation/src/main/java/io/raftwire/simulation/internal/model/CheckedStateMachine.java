// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.Queryable;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.spi.RaftEntryListener;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.internal.check.ClockCalls;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the application's state machine, to report to the {@link History} and to inject exceptions.
 * A command is its operation's number in eight bytes, followed by the application's command.
 */
public class CheckedStateMachine<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    implements StateMachine<ByteString, @Nullable ByteString>,
        Queryable<ByteString, Long>,
        RaftEntryListener {

  /** What replicas must agree on. The application's view need not show its deadlines. */
  private record State(Object view, Optional<Instant> nextDeadline) {
    @Override
    public String toString() {
      return view + nextDeadline.map(time -> " with the next deadline " + time).orElse("");
    }
  }

  public final S machine;
  final Cluster cluster;
  final SimulatedProcess process;
  final Application<C, R, S> application;
  final NodeInstance node;
  private final Group group;
  private long position;
  private boolean inBatch;
  private boolean stopped;
  private boolean failed;
  private int callsUntilFault;
  private final List<Writer> writers = new ArrayList<>();

  CheckedStateMachine(Application<C, R, S> application, S machine, NodeInstance node) {
    this.application = application;
    this.machine = machine;
    this.node = node;
    this.group = node.group;
    this.cluster = group.cluster;
    this.process = node.process;
  }

  static <C, R extends @Nullable Object, S extends StateMachine<C, R>>
      CheckedStateMachine<C, R, S> create(Application<C, R, S> application, NodeInstance node) {
    Supplier<? extends S> next = node.incarnation.upgraded ? application.nextRelease() : null;
    S machine = next != null ? next.get() : application.stateMachines().get();
    if (!application.mayReadClock()) {
      ClockCalls.find(machine.getClass())
          .ifPresent(
              calls ->
                  node.violation(
                      "the state machine reads a clock that differs between members and in a replay: "
                          + calls
                          + " (expected: Context.time() and nextDeadline(), or"
                          + " Simulation.withSystemClock() if it only logs or measures)"));
    }
    return machine instanceof DurableStateMachine<?, ?> store
        ? new CheckedDurableStateMachine<>(application, machine, store, node)
        : new CheckedStateMachine<>(application, machine, node);
  }

  public static long number(ByteString command) {
    return command.asReadOnlyByteBuffer().getLong();
  }

  public final long position() {
    return position;
  }

  /** Gives a built-in state machine a fault that only its digest shows, or removes that. */
  public final void setCorrupt(boolean corrupt) {
    ((HashChain) machine).corrupt = corrupt;
  }

  public final boolean isCorrupt() {
    return machine instanceof HashChain chain && chain.corrupt;
  }

  /** Makes a later call throw. */
  public final void throwAt(int call) {
    callsUntilFault = call;
  }

  /** Notifies the replica that its node has terminated. */
  final void stopped() {
    stopped = true;
  }

  /** Checks that a call is allowed. A crashed process must not reach a store on real files. */
  final void enter(String method) throws InjectedFault {
    if (!process.alive()) {
      throw new InjectedFault("the process has crashed", true);
    }
    if (stopped || failed) {
      node.violation(
          method + " was called after " + (stopped ? "the node had stopped" : "a fatal exception"));
    }
  }

  final void injectFault(boolean fatal) throws InjectedFault {
    if (callsUntilFault > 0 && --callsUntilFault == 0) {
      failed |= fatal;
      cluster.loop.count(Statistic.STATE_MACHINE_THREW);
      cluster.loop.note(node + " state machine throws");
      InjectedFault fault = new InjectedFault("the state machine failed", fatal);
      fault.owner = node;
      throw fault;
    }
  }

  @Override
  @SuppressWarnings("NullAway") // R is nullable, which NullAway sees only in its JSpecify mode.
  public final @Nullable ByteString apply(ByteString command, Context context) throws Exception {
    enter("apply");
    process.spend(node.host.commandNanos);
    if (node.host.wiped) {
      node.violation("a member whose directory was wiped applies commands");
    }
    if (number(command) == group.poison) {
      group.onPoison.accept(node, context.position());
      throwAt(1);
      injectFault(true);
    }
    group.history.applying(node, position, context.position(), context.term(), number(command));
    group.history.command(context.position(), command);
    group.history.timed(node, context.position(), context.time(), group::maxQuorumOffset);
    group.history.ruled(node, context.position(), context.rulesVersion(), machine.rulesVersion());
    injectFault(true);
    inBatch = true;
    try {
      R result =
          machine.apply(application.commands().decode(command.substring(Long.BYTES)), context);
      ByteString encoded = result == null ? null : application.results().encode(result);
      applied(context.position(), new History.Outcome(false, encoded));
      return encoded;
    } catch (CommandRejectedException e) {
      applied(context.position(), rejection(e));
      throw e;
    }
  }

  @Override
  public final Optional<Instant> nextDeadline() throws Exception {
    enter("nextDeadline");
    return machine.nextDeadline();
  }

  @Override
  public final void onDeadline(Context context) throws Exception {
    enter("onDeadline");
    Optional<Instant> deadline = machine.nextDeadline();
    if (deadline.isEmpty() || deadline.get().isAfter(context.time())) {
      node.violation(
          "onDeadline was called at " + context.time() + ", but the next deadline is " + deadline);
    }
    group.history.applying(node, position, context.position(), context.term(), History.DEADLINE);
    group.history.timed(node, context.position(), context.time(), group::maxQuorumOffset);
    group.history.ruled(node, context.position(), context.rulesVersion(), machine.rulesVersion());
    injectFault(true);
    inBatch = true;
    machine.onDeadline(context);
    applied(context.position(), new History.Outcome(false, null));
  }

  @Override
  public final int rulesVersion() {
    return machine.rulesVersion();
  }

  @Override
  public final Optional<StateDigest> stateDigest() throws Exception {
    enter("stateDigest");
    process.spend(node.host.digestNanos);
    node.host.digests++;
    if (inBatch) {
      node.violation("stateDigest ran inside a batch");
    }
    if (machine instanceof HashChain chain && group.digestMissesCorruption) {
      return Optional.of(StateDigest.of(chain.state().hash()));
    }
    return machine instanceof HashChain && !cluster.settings.digests
        ? Optional.empty()
        : machine
            .stateDigest()
            .map(own -> new StateDigest(own.scheme(), own.hash() + group.digestChange));
  }

  public static History.Outcome rejection(CommandRejectedException e) {
    return new History.Outcome(true, ByteString.copyFromUtf8(String.valueOf(e.getMessage())));
  }

  private void applied(long at, History.Outcome outcome) {
    position = at;
    cluster.loop.hash(at);
    group.history.applied(node, at, outcome);
  }

  @Override
  public final void flush() throws Exception {
    enter("flush");
    injectFault(true);
    machine.flush();
    inBatch = false;
    group.history.state(node, position, state());
    if (position >= group.history.horizon()) {
      group.nextDeadline = machine.nextDeadline();
    }
  }

  /** Checks the state as a query sees it, and returns the position. */
  public final long observe(String method) {
    if (process.alive()) {
      if (inBatch || stopped || failed) {
        node.violation(method + " ran inside a batch, or after the node had failed or stopped");
      }
      group.history.state(node, position, state());
    }
    return position;
  }

  /** Returns the position, without the rejected commands that a store need not record. */
  @Override
  public final Long query(ByteString query) {
    return group.history.horizon(observe("a query"));
  }

  private Object state() {
    Object view = copy(application.state().apply(machine));
    try {
      return new State(view, machine.nextDeadline());
    } catch (Exception e) {
      node.violation("nextDeadline failed", e);
      return view;
    }
  }

  /** Copies the collections in a view, which later commands would change if it is a live one. */
  private static Object copy(Object view) {
    if (view instanceof Map<?, ?> map) {
      Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
      map.forEach((key, value) -> copy.put(key, value == null ? null : copy(value)));
      return copy;
    }
    if (view instanceof Collection<?> elements) {
      Collection<@Nullable Object> copy =
          view instanceof Set ? new LinkedHashSet<>() : new ArrayList<>();
      elements.forEach(element -> copy.add(element == null ? null : copy(element)));
      return copy;
    }
    return view;
  }

  final void recovered(long at, boolean fromSnapshot) {
    position = at;
    group.history.saved(at);
    group.history.recovered(node, at, state(), fromSnapshot);
  }

  @Override
  public final void onRaftEntry(Entry entry, Members members) throws Exception {
    enter("onRaftEntry");
    group.consensus.configured(node, entry.getIndex(), members);
    if (machine instanceof RaftEntryListener listener) {
      listener.onRaftEntry(entry, members);
    }
  }

  @Override
  public final SnapshotWriter snapshot() throws Exception {
    enter("snapshot");
    injectFault(false);
    if (node.failsSnapshots) {
      throw new InjectedFault("the snapshot has failed", false);
    }
    long at = observe("snapshot");
    group.history.saved(at);
    if (node.equals(group.node(node.host))
        && at > Positions.of(node.raft().status().appliedIndex())) {
      node.violation("a snapshot during the replay contains the later position " + at);
    }
    try {
      Writer writer = new Writer(machine.snapshot(), at);
      writers.add(writer);
      node.incarnation.onSnapshot();
      return writer;
    } catch (Exception e) {
      node.violation("snapshot failed", e);
      throw e;
    }
  }

  @Override
  public void restore(Path snapshot) throws Exception {
    enter("restore");
    if (cluster.network.fault(cluster.settings.restoreFailure)) {
      throwAt(1);
    }
    injectFault(true);
    if (machine instanceof HashChain chain) {
      machine.restore(snapshot);
      recovered(chain.state().position(), true);
    } else {
      recovered(cluster.realFiles.restore(snapshot, machine), true);
    }
  }

  final int openWriters() {
    return writers.size();
  }

  /** Returns whether everything that the node opened was closed. */
  boolean released() {
    return writers.isEmpty();
  }

  /** Closes what the node has left open, after a crash. */
  void release() throws Exception {
    for (Writer writer : List.copyOf(writers)) {
      writer.close();
    }
  }

  private final class Writer implements SnapshotWriter {
    private final SnapshotWriter writer;
    private final long at;

    Writer(SnapshotWriter writer, long at) {
      this.writer = writer;
      this.at = at;
    }

    @Override
    public void write(Path target) throws Exception {
      if (!process.alive()) {
        throw new InjectedFault("the process has crashed", true);
      }
      if (!writers.contains(this)) {
        node.violation("a snapshot writer was called after it was closed");
      }
      try {
        if (application.realFiles()) {
          cluster.realFiles.write(target, writer, at);
        } else {
          writer.write(target);
        }
      } catch (Exception e) {
        // A failed snapshot does not stop the node, so nothing else would report it.
        if (!InjectedFault.explains(e) && node.host.disk.foreignBytes == 0) {
          node.violation("the snapshot writer failed", e);
        }
        throw e;
      }
      injectFault(false);
    }

    @Override
    public void close() throws Exception {
      if (writers.remove(this)) {
        writer.close();
      } else {
        node.violation("a snapshot writer was closed twice");
      }
    }
  }
}
