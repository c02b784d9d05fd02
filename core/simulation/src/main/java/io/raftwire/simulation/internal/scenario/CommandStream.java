// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.UnknownGroupException;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.CheckedStateMachine;
import io.raftwire.simulation.internal.model.Group;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One call of {@code proposeAll}. It checks that the results are those of its commands, in order.
 * The history forbids that a command is applied twice, or before its predecessor.
 */
final class CommandStream extends BaseSubscriber<ByteString> {

  private final Group group;
  private final SimulationLoop loop;
  private final History history;
  private final RunSettings settings;
  private final SimulatedProcess process;
  private final ArrayDeque<Workload.Command> expected = new ArrayDeque<>();
  private Workload.@Nullable Command firstRejected;

  CommandStream(Group group, Workload workload, SimulatedProcess process) {
    this.group = group;
    this.loop = group.cluster.loop;
    this.history = group.history;
    this.settings = group.cluster.settings;
    this.process = process;
    for (long i = loop.between(2, 24); i > 0; i--) {
      Workload.Command command = workload.newCommand(false);
      history.proposed(command.operation());
      if (!expected.isEmpty()) {
        history.ordered(expected.getLast().operation(), command.operation());
      }
      expected.add(command);
    }
  }

  /** Subscribes, and cancels after a while, since a stream has no deadline of its own. */
  void start(UnaryOperator<Flux<ByteString>> proposeAll) {
    loop.note(process + " stream from command " + expected.element().operation().number);
    Flux<ByteString> producer =
        Flux.fromIterable(List.copyOf(expected)).map(Workload.Command::bytes);
    // A paced producer spreads the commands over several messages, which can be lost or reordered.
    if (loop.chance(0.6)) {
      producer = producer.concatMap(bytes -> pause().thenReturn(bytes));
    }
    proposeAll.apply(producer).subscribe(this);
    long patience = settings.requestTimeout * 3;
    loop.after(
        loop.chance(0.2) ? loop.skewed(patience) : patience, () -> process.run(this::dispose));
  }

  private Mono<Void> pause() {
    return Mono.create(
        sink -> loop.after(loop.skewed(settings.heartbeat), () -> process.run(sink::success)));
  }

  private Workload.@Nullable Command nextWithResult() {
    for (Workload.Command next; (next = expected.poll()) != null; ) {
      History.Outcome outcome = history.outcome(next.operation());
      if (outcome != null && outcome.rejected()) {
        firstRejected = firstRejected == null ? next : firstRejected;
      } else if (outcome == null || outcome.value() != null) {
        return next;
      }
    }
    return null;
  }

  @Override
  protected void hookOnNext(ByteString result) {
    if (process.alive()) {
      Workload.Command command = nextWithResult();
      if (command == null) {
        process.violation("a stream has more results than commands");
      } else {
        history.succeeded(command.operation(), new History.Outcome(false, result), Long.MAX_VALUE);
      }
    }
  }

  @Override
  protected void hookOnComplete() {
    loop.count(Statistic.STREAM_COMPLETED);
    if (process.alive() && (nextWithResult() != null || firstRejected != null)) {
      process.violation("a stream has completed without all of its results");
    }
  }

  @Override
  protected void hookOnError(Throwable error) {
    loop.count(Statistic.STREAM_FAILED);
    Workload.Command next = nextWithResult();
    if (!process.alive()) {
      return;
    }
    if (error instanceof CommandRejectedException e && firstRejected != null) {
      history.succeeded(
          firstRejected.operation(), CheckedStateMachine.rejection(e), Long.MAX_VALUE);
    } else if (!isDocumented(error, next)) {
      process.violation("a stream failed with a wrong error", error);
    }
    // All results were emitted, so the next command is never applied.
    if (next != null && !(error instanceof RequestException e && e.isIndeterminate())) {
      history.failedDefinitely(next.operation());
    }
  }

  private boolean isDocumented(Throwable error, Workload.@Nullable Command next) {
    if (error instanceof RequestException e) {
      return e.reason() != RequestException.Reason.OVERLOADED;
    }
    return error instanceof CommandTooLargeException
        ? next != null && next.bytes().size() > settings.maxCommandBytes
        : error instanceof UnknownGroupException && group.deleted;
  }
}
