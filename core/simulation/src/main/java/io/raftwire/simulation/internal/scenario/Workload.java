// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.BackupInfo;
import io.raftwire.raft.node.SlowSubscriberException;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.CheckedStateMachine;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;

/** The clients: proposals, reads, snapshots and subscribers, on any member at any time. */
final class Workload {

  record Command(History.Operation operation, ByteString bytes) {}

  private final Cluster cluster;
  private final Group group;
  private final SimulationLoop loop;
  // Another group's command may have the same bytes, and be marked as new only later.
  private final Set<History.Operation> newOperations = new HashSet<>();
  private final History history;
  private final List<Command> retriable = new ArrayList<>();
  private int largestCommand;
  private int backups;
  private final Queries queries;
  private final boolean eager;
  private @Nullable Handles handles;
  private double handleShare;

  Workload(Group group) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.history = group.history;
    this.queries = new Queries(group, this);
    this.eager = loop.chance(0.5);
  }

  int largestCommand() {
    return largestCommand;
  }

  /** Lets a share of the requests use handles, until {@link #finishHandles}. */
  void useHandles(double share) {
    handles = share > 0 ? new Handles(group, this) : null;
    handleShare = share;
  }

  @Nullable Handles handles() {
    return handles;
  }

  /** Checks and closes the handles on a healed cluster, and returns whether there were any. */
  boolean finishHandles() {
    Handles used = handles;
    handles = null;
    if (used != null) {
      used.finish();
    }
    return used != null;
  }

  /** Sends requests around a mean interval, sometimes in bursts, as long as a condition holds. */
  void start(long interval, BooleanSupplier active) {
    loop.repeat(
        interval,
        active,
        () -> {
          List<NodeInstance> up = group.up();
          if (!up.isEmpty()) {
            NodeInstance target = loop.pick(up);
            for (long i = loop.chance(0.02) ? loop.between(5, 25) : 1; i > 0; i--) {
              if (handles != null && loop.chance(handleShare)) {
                handles.request();
              } else {
                request(target);
              }
            }
          }
        });
    // A joint configuration lasts for one round trip, so no random request would meet it.
    group.onJoint =
        node -> {
          Runnable save =
              () -> {
                if (active.getAsBoolean() && node.running && loop.chance(0.5)) {
                  snapshot(node);
                  backup(node);
                }
              };
          loop.after(0, () -> node.process.run(save));
        };
    if (loop.chance(0.2)) {
      // Keeps leases alive, also that of a leader that has not noticed its successor.
      loop.repeat(
          cluster.settings.heartbeat,
          active,
          () -> group.leaders().forEach(each -> read(each, ReadConsistency.LEASE, () -> {})));
    }
  }

  /**
   * Sometimes sends requests to a node that has just started, like clients that have waited for it.
   */
  void reconnect(NodeInstance target) {
    if (eager) {
      queries.readIndex(target);
      if (loop.chance(0.3)) {
        propose(target, () -> {});
      }
    }
  }

  private void request(NodeInstance target) {
    int kind = loop.random.nextInt(100);
    if (kind < 3) {
      new CommandStream(group, this, target.process).start(target.raft()::proposeAll);
    } else if (kind < 8 && cluster.settings.largeCommands) {
      for (long i = loop.between(2, 3); i > 0; i--) {
        propose(target, newCommand(false, SimulatedFileSystem.LARGE_WRITE_BYTES), () -> {});
      }
    } else if (kind < 55) {
      propose(target, newCommand(loop.chance(0.4)), () -> {});
    } else if (kind < 65 && !retriable.isEmpty()) {
      loop.count(Statistic.REQUEST_ID_REPEATED);
      int age = (int) loop.skewed(retriable.size() - 1);
      Command again = retriable.get(retriable.size() - 1 - age);
      if (loop.chance(0.2)
          && history.outcome(again.operation) != null
          && cluster.settings.retainedRequestIds > 10_000) {
        misuseRequestId(target, again);
      } else {
        propose(target, again, () -> {});
      }
    } else if (kind < 75) {
      queries.any(target);
    } else if (kind < 80) {
      queries.readStale(target);
    } else if (kind < 98) {
      read(target, loop.pick(List.of(ReadConsistency.values())), () -> {});
    } else if (kind == 98) {
      backup(target);
    } else {
      snapshot(target);
    }
  }

  /**
   * Proposes another command with the id of an applied one. The history forbids that it is applied.
   */
  private void misuseRequestId(NodeInstance target, Command applied) {
    loop.count(Statistic.REQUEST_ID_MISUSED);
    ByteString other = number(history.newOperation(false));
    call(
        target,
        "a command with a used id",
        0,
        target.raft().propose("request-" + applied.operation.number, other).hasElement(),
        result -> target.violation("a command has succeeded with the id of another one"),
        error -> {
          if (!(error instanceof CommandRejectedException || error instanceof RequestException)) {
            target.violation("a proposal failed with an undocumented error", error);
          }
        });
  }

  /** Returns a command at which every state machine of the group throws. */
  ByteString poison() {
    History.Operation operation = history.newOperation(false);
    group.poison = operation.number;
    return number(operation);
  }

  private static ByteString number(History.Operation operation) {
    return ByteString.copyFrom(ByteBuffer.allocate(8).putLong(0, operation.number));
  }

  /** Checks that a backup is intact, and covers what any member had applied before the call. */
  void backup(NodeInstance target) {
    loop.note(target + " backup()");
    long applied =
        group.up().stream()
            .filter(node -> !node.host.damaged)
            .mapToLong(node -> node.raft().status().appliedIndex())
            .max()
            .orElse(0);
    Path file = target.incarnation.fileSystem.getPath("/", "backup-" + group.id + "-" + ++backups);
    target.outstanding++;
    target
        .raft()
        .backup(file)
        .doFinally(signal -> target.outstanding--)
        .subscribe(
            null,
            error -> {
              if (!(error instanceof RaftwireException)) {
                target.violation("backup() failed with an undocumented error", error);
              }
            },
            () -> verifyBackup(target, file, applied));
  }

  private void verifyBackup(NodeInstance target, Path file, long applied) {
    try {
      BackupInfo backup = BackupInfo.verify(file);
      if (backup.indexes().getOrDefault(group.id, -1L) < applied) {
        target.violation("its backup has " + backup + ", but " + applied + " was applied before");
      }
      loop.count(Statistic.BACKUP_VERIFIED);
      Files.delete(file);
    } catch (IOException e) {
      if (!InjectedFault.explains(e)) {
        target.violation("its backup is not intact", e);
      }
    }
  }

  void snapshot(NodeInstance target) {
    loop.note(target + " snapshot()");
    target.outstanding++;
    target
        .raft()
        .snapshot()
        .doFinally(signal -> target.outstanding--)
        .onErrorComplete()
        .subscribe();
  }

  /** Requests a snapshot with the first change of status of a node that is about to start. */
  void snapshotDuringReplay(NodeInstance target) {
    target
        .raft()
        .statuses()
        .skip(1)
        .next()
        .subscribe(status -> target.process.run(() -> snapshot(target)));
  }

  /** Proposes a new command, and runs an action if it is applied. */
  void propose(NodeInstance target, Runnable onSuccess) {
    propose(target, newCommand(loop.chance(0.4), 0), onSuccess);
  }

  /**
   * Proposes a padded command exactly once.
   *
   * @param onDone receives null if the command was applied, and otherwise the reason of the failure
   */
  void write(NodeInstance target, int padding, Consumer<RequestException.@Nullable Reason> onDone) {
    write(target, newCommand(false, padding), onDone);
  }

  /** Proposes a given command of the application exactly once. */
  void write(NodeInstance target, ByteString bytes) {
    History.Operation operation = history.newOperation(false);
    Command command = new Command(operation, number(operation).concat(bytes));
    largestCommand = Math.max(largestCommand, command.bytes.size());
    write(target, command, reason -> {});
  }

  private void write(
      NodeInstance target, Command command, Consumer<RequestException.@Nullable Reason> onDone) {
    history.proposed(command.operation);
    call(
        target,
        "command " + command.operation.number,
        0,
        outcomeOf(target.raft().propose(command.bytes)),
        outcome -> {
          history.succeeded(command.operation, outcome, target.replica.position());
          onDone.accept(null);
        },
        error -> {
          failed(target, command, error);
          if (error instanceof RequestException e) {
            // A snapshot may bring the member the command without its result.
            onDone.accept(
                e.reason() == RequestException.Reason.RESULT_UNAVAILABLE ? null : e.reason());
          }
        });
  }

  /** Proposes a new command with a number of further bytes. */
  void proposePadded(NodeInstance target, int padding) {
    propose(target, newCommand(false, padding), () -> {});
  }

  /** Returns a command that may need a later version of the application. */
  Command newCommand(boolean hasRequestId) {
    return sometimesNew(newCommand(hasRequestId, 0));
  }

  /** Returns a command. Only the built-in state machines accept padding. */
  private Command newCommand(boolean hasRequestId, int padding) {
    History.Operation operation = history.newOperation(hasRequestId);
    ByteString bytes = number(operation).concat(nextCommand(group.application));
    Command command = new Command(operation, bytes.concat(ByteString.copyFrom(new byte[padding])));
    largestCommand = Math.max(largestCommand, command.bytes.size());
    if (operation.hasRequestId) {
      retriable.add(command);
    }
    return command;
  }

  /** Makes some commands wait, or fail, while a member has version 0 of the application. */
  private Command sometimesNew(Command command) {
    if (cluster.settings.versions && command.operation.number % 4 == 0) {
      cluster.newCommands.add(command.bytes);
      newOperations.add(command.operation);
    }
    return command;
  }

  private <C> ByteString nextCommand(Application<C, ?, ?> application) {
    try {
      return application.commands().encode(application.workload().apply(loop.random.split()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void propose(NodeInstance target, Command command, Runnable onSuccess) {
    History.Operation operation = command.operation;
    history.proposed(operation);
    Mono<ByteString> proposal =
        operation.hasRequestId
            ? target.raft().propose("request-" + operation.number, command.bytes)
            : target.raft().propose(command.bytes);
    if (loop.chance(0.15)) {
      subscribeRepeatedly(target, command, proposal, onSuccess);
    } else {
      attempt(target, command, proposal, loop.chance(0.5) ? 3 : 0, onSuccess);
    }
  }

  /**
   * Subscribes to one proposal at random times, whatever became of the other subscriptions. The
   * history allows the command to be applied once, and compares each result with that application.
   */
  private void subscribeRepeatedly(
      NodeInstance target, Command command, Mono<ByteString> proposal, Runnable onSuccess) {
    share(target, command, proposal, onSuccess);
    Runnable again =
        () -> {
          if (target.process.alive() && target.running) {
            loop.count(Statistic.PROPOSAL_RESUBSCRIBED);
            share(target, command, proposal, () -> {});
          }
        };
    for (long i = loop.between(1, 4); i > 0; i--) {
      loop.after(loop.skewed(cluster.timeouts(10)), () -> target.process.run(again));
    }
  }

  private void share(
      NodeInstance target, Command command, Mono<ByteString> proposal, Runnable onSuccess) {
    call(
        target,
        "shared command " + command.operation.number,
        0.3,
        outcomeOf(loop.chance(0.5) ? proposal : proposal.flux().hide().next()),
        outcome -> {
          history.succeeded(command.operation, outcome, target.replica.position());
          onSuccess.run();
        },
        // The history does not learn of a definite failure, since another subscription may follow.
        error -> {
          if (!(error instanceof RequestException)
              && command.bytes.size() <= cluster.settings.maxCommandBytes) {
            target.violation("a proposal failed with an undocumented error", error);
          }
        });
  }

  static Mono<History.Outcome> outcomeOf(Mono<ByteString> proposal) {
    return proposal
        .map(result -> new History.Outcome(false, result))
        .defaultIfEmpty(new History.Outcome(false, null))
        .onErrorResume(
            CommandRejectedException.class, e -> Mono.just(CheckedStateMachine.rejection(e)));
  }

  /** Proposes a new command, cancels it after a delay, and returns the action that retries it. */
  Runnable proposeAndCancel(NodeInstance target, long delay) {
    Command command = newCommand(false, 0);
    history.proposed(command.operation);
    loop.note(target + " command " + command.operation.number + ", to be cancelled");
    Mono<ByteString> proposal = target.raft().propose(command.bytes);
    AtomicBoolean cancelled = new AtomicBoolean();
    loop.after(
        delay,
        proposal.doOnCancel(() -> cancelled.set(true)).onErrorComplete().subscribe()::dispose);
    return () -> {
      if (cancelled.get()) {
        attempt(target, command, proposal, 0, () -> {});
      }
    };
  }

  /** Subscribes, and does so again after a cancellation or an indeterminate failure. */
  private void attempt(
      NodeInstance target,
      Command command,
      Mono<ByteString> proposal,
      int retries,
      Runnable onSuccess) {
    History.Operation operation = command.operation;
    String name = "command " + operation.number + (operation.hasRequestId ? " with id" : "");
    Runnable resubscribe =
        () -> {
          if (target.process.alive() && target.running) {
            loop.count(Statistic.PROPOSAL_RESUBSCRIBED);
            attempt(target, command, proposal, retries - 1, onSuccess);
          }
        };
    Runnable retry =
        () -> {
          if (retries > 0) {
            loop.after(loop.skewed(cluster.timeouts(5)), () -> target.process.run(resubscribe));
          }
        };
    call(
        target,
        name,
        retries > 0 ? 0.2 : 0.02,
        outcomeOf(proposal.doOnCancel(retry)),
        outcome -> {
          loop.count(
              outcome.rejected() ? Statistic.PROPOSAL_REJECTED : Statistic.PROPOSAL_SUCCEEDED);
          if (newOperations.contains(operation) && !target.host.wasUpgraded) {
            target.violation("a member proposed a command that its own version cannot apply");
          }
          history.succeeded(operation, outcome, target.replica.position());
          onSuccess.run();
        },
        error -> {
          failed(target, command, error);
          if (error instanceof RequestException e && e.isIndeterminate()) {
            retry.run();
          }
        });
  }

  private void failed(NodeInstance target, Command command, Throwable error) {
    if (error instanceof RequestException e) {
      loop.count(
          e.isIndeterminate() ? Statistic.PROPOSAL_INDETERMINATE : Statistic.PROPOSAL_FAILED);
      if (e.reason() == RequestException.Reason.OVERLOADED) {
        loop.count(Statistic.OVERLOADED);
      } else if (e.reason() == RequestException.Reason.RESULT_UNAVAILABLE) {
        loop.count(Statistic.RESULT_UNAVAILABLE);
      }
      if (!e.isIndeterminate()) {
        history.failedDefinitely(command.operation);
      }
    } else if (error instanceof IllegalArgumentException
        && command.bytes.size() > cluster.settings.maxCommandBytes) {
      loop.count(Statistic.PROPOSAL_TOO_LARGE);
      history.failedDefinitely(command.operation);
    } else {
      target.violation("a proposal failed with an undocumented error", error);
    }
  }

  void readIndex(NodeInstance target) {
    queries.readIndex(target);
  }

  void read(NodeInstance target, ReadConsistency consistency, Runnable onSuccess) {
    long horizon = consistency == ReadConsistency.STALE ? 0 : history.horizon();
    call(
        target,
        consistency + " read",
        0.02,
        target.raft().read(consistency, replica -> replica.observe("a query")).single(),
        position -> {
          loop.count(Statistic.READ_SUCCEEDED);
          history.read(target, consistency.name(), horizon, position);
          onSuccess.run();
        },
        error -> {
          if (!(error instanceof RequestException)) {
            target.violation("a read failed with an undocumented error", error);
          }
        });
  }

  /** Sends a request, which must terminate in time even if the disk or the state machine hangs. */
  <T> void call(
      NodeInstance target,
      String name,
      double cancellations,
      Mono<T> request,
      Consumer<T> onResult,
      Consumer<Throwable> onError) {
    SimulatedProcess process = target.process;
    loop.note(target + " " + name);
    target.outstanding++;
    Disposable subscription =
        request
            .doFinally(signal -> target.outstanding--)
            .subscribe(
                result -> {
                  if (process.alive()) {
                    loop.note(target + " " + name + " succeeded");
                    onResult.accept(result);
                  }
                },
                error -> {
                  if (process.alive()) {
                    loop.note(target + " " + name + " failed: " + describe(error));
                    onError.accept(error);
                  }
                });
    long start = loop.now();
    long limit = cluster.settings.requestTimeout * 11 / 10 + cluster.timeouts(2);
    if (loop.chance(cancellations)) {
      loop.after(loop.skewed(cluster.timeouts(1)), subscription::dispose);
    }
    loop.after(
        limit,
        () -> {
          if (!subscription.isDisposed() && process.raftBlockedUntil() < start) {
            target.violation(name + " has outlived the request timeout");
          }
        });
  }

  static String describe(Throwable error) {
    return error instanceof RequestException e
        ? e.reason() + (e.isIndeterminate() ? ", indeterminate" : "")
        : error.getClass().getSimpleName();
  }

  /** Attaches subscribers to a node that is about to start. */
  void subscribe(NodeInstance target) {
    if (loop.chance(0.1)) {
      snapshotDuringReplay(target);
    }
    if (loop.chance(0.5)) {
      target.raft().applied().subscribe(new Feed(target, 0));
    }
    if (loop.chance(0.5)) {
      Mono<Void> job =
          Mono.<Void>never()
              .doOnSubscribe(
                  subscription -> {
                    if (target.process.alive()) {
                      loop.count(Statistic.LEADER_JOB_STARTED);
                      propose(target, () -> {});
                    }
                  });
      target
          .raft()
          .whileLeader(job)
          .subscribe(null, error -> target.violation("whileLeader failed", error));
    }
  }

  /** A subscriber of {@code applied()} that takes its time, and sometimes resumes from the log. */
  private final class Feed extends BaseSubscriber<Applied<ByteString, ?>> {
    private final NodeInstance target;
    private long previous;

    Feed(NodeInstance target, long previous) {
      this.target = target;
      this.previous = previous;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(1);
    }

    @Override
    protected void hookOnNext(Applied<ByteString, ?> applied) {
      if (target.process.alive()) {
        long number = applied.command().map(CheckedStateMachine::number).orElse(History.DEADLINE);
        history.published(target, previous, applied.position(), number);
        previous = applied.position();
        loop.after(
            loop.skewed(cluster.settings.heartbeat / 4), () -> target.process.run(this::proceed));
      }
    }

    private void proceed() {
      if (!isDisposed() && loop.chance(0.02)) {
        dispose();
        resume(previous + 1);
      } else {
        request(1);
      }
    }

    private void resume(long position) {
      target.raft().applied(position).subscribe(new Feed(target, previous));
    }

    @Override
    protected void hookOnError(Throwable error) {
      if (error instanceof CompactedException) {
        target.raft().applied().subscribe(new Feed(target, 0));
      } else if (error instanceof SlowSubscriberException slow) {
        resume(slow.resumePosition());
      }
    }
  }

  /** Writes and then reads, unless the host has served; adds it to the set if both succeed. */
  void probe(Machine host, Set<MemberId> served) {
    NodeInstance target = group.node(host);
    if (target != null && target.running && !served.contains(host.id)) {
      propose(target, () -> read(target, ReadConsistency.LINEARIZABLE, () -> served.add(host.id)));
    }
  }
}
