// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.UnknownGroupException;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.kernel.HostStatistic;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;

/**
 * The callers that do not know where a group is. They use its handle on any host, or in a {@link
 * RaftClient} that shares the links of a machine. The history checks them like all other callers.
 */
final class Handles {

  private static final int MAX_CLIENTS = 3;

  /** A handle, the process that owns it, and how to close its client. */
  private record Caller(
      SimulatedProcess process,
      RaftGroup<ByteString, @Nullable ByteString, ByteString, Long> handle,
      Runnable close) {}

  private final Group group;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final History history;
  private final Workload workload;
  // The share of the clients' requests that come from a new client, which may evict a session.
  private final double churn;
  private final List<Caller> clients = new ArrayList<>();
  private final List<Watcher> watchers = new ArrayList<>();
  // The latest state that each process has seen, before which its stale reads must not go back.
  private final Map<SimulatedProcess, Long> seen = new HashMap<>();
  // A client that knows all members; null until a feed needs one after the faults.
  private @Nullable Caller informed;
  private int started;
  private boolean finished;

  Handles(Group group, Workload workload) {
    this.group = group;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.history = group.history;
    this.workload = workload;
    this.churn = loop.chance(0.4) ? 0.7 : 0.05;
  }

  /** Sends a request from any caller. The group must have been created. */
  void request() {
    Caller caller = anyCaller();
    int kind = loop.random.nextInt(100);
    if (kind < 5) {
      CommandStream stream = new CommandStream(group, workload, caller.process);
      caller.process.run(() -> stream.start(caller.handle::proposeAll));
    } else if (kind < 60) {
      Workload.Command command = workload.newCommand(loop.chance(0.2));
      caller.process.run(() -> new Proposal(caller, command, () -> {}).subscribe());
    } else if (kind < 66) {
      caller.process.run(() -> readStale(caller));
    } else if (kind < 70) {
      caller.process.run(() -> poll(caller, loop.between(3, 12)));
    } else if (kind < 88) {
      ReadConsistency consistency = loop.pick(List.of(ReadConsistency.values()));
      caller.process.run(() -> read(caller, consistency, () -> {}));
    } else {
      caller.process.run(() -> watch(caller));
    }
    if (loop.chance(0.03) && !clients.isEmpty()) {
      loop.pick(clients).process.pause(loop.skewed(cluster.timeouts(5)));
    }
  }

  /** Returns a handle for a feed. A new client would close another one, and so end its feeds. */
  Optional<FeedSubscribers.Source> anySource(boolean healed) {
    // The members that an earlier client knows may all be lost.
    if (healed && informed == null) {
      informed = newClient(cluster.hosts);
    }
    Caller caller = informed != null ? informed : anyCaller(0);
    return Optional.of(FeedSubscribers.Source.of(caller.process, caller.handle));
  }

  private Caller anyCaller() {
    return anyCaller(churn);
  }

  private Caller anyCaller(double churn) {
    if (loop.chance(0.5)
        && loop.pick(cluster.hosts).current instanceof HostIncarnation host
        && host.running) {
      if (group.node(host.host) == null) {
        loop.count(HostStatistic.HANDLE_WITHOUT_REPLICA);
      }
      return new Caller(host.process, host.raft.group(group.id), () -> {});
    }
    if (!clients.isEmpty() && !loop.chance(churn)) {
      return loop.pick(clients);
    }
    if (clients.size() == MAX_CLIENTS) {
      Caller oldest = clients.remove(0);
      loop.after(loop.skewed(cluster.timeouts(20)), () -> oldest.process.run(oldest.close));
    }
    return newClient(loop.shuffled(cluster.hosts).stream().limit(loop.between(1, 3)).toList());
  }

  private Caller newClient(List<Machine> seeds) {
    String name = "client " + ++started + " of " + group;
    SimulatedProcess process = new SimulatedProcess(loop, name, cluster.settings);
    RaftClient<ByteString, @Nullable ByteString, ByteString, Long> client =
        RaftClient.builder(cluster.codecs)
            .urls(
                seeds.stream()
                    .map(seed -> Network.clientUrl(seed.id).toString())
                    .collect(Collectors.joining(",")))
            .connector(cluster.network.connector(loop.pick(cluster.hosts).id, process))
            .requestTimeout(Duration.ofNanos(clientTimeout()))
            .readFromNearest(loop.chance(0.4))
            .environment(process.scheduler(Pool.RAFT), process.random())
            .build();
    Caller caller = new Caller(process, client.group(group.id), client::close);
    clients.add(caller);
    return caller;
  }

  private long clientTimeout() {
    return Math.max(cluster.settings.requestTimeout * 3 / 2, cluster.timeouts(7));
  }

  /**
   * Checks that a client is served and that each open watch gets the latest value, and then closes
   * all. The faults must have been healed.
   */
  void finish() {
    if (started > 0 && !group.deleted) {
      loop.note("awaiting a client of " + group);
      Caller caller = newClient(cluster.hosts);
      AtomicBoolean served = new AtomicBoolean();
      Runnable read = () -> read(caller, ReadConsistency.LINEARIZABLE, () -> served.set(true));
      cluster.await(
          () -> "a client of " + group + " is not served",
          () -> {
            if (!served.get()) {
              new Proposal(caller, workload.newCommand(false), read).subscribe();
            }
            return served.get();
          });
    }
    long latest = history.horizon();
    cluster.await(
        () -> "watches do not get the value at position " + latest + ": " + open(),
        () -> group.deleted || open().stream().allMatch(watcher -> watcher.last >= latest));
    finished = true;
    open().forEach(watcher -> loop.count(Statistic.HANDLE_WATCH_SURVIVED));
    open().forEach(Watcher::dispose);
    clients.forEach(client -> client.close.run());
  }

  /** One call of {@code propose}, which is subscribed again after any outcome or a cancellation. */
  private final class Proposal {
    private final Caller caller;
    private final Workload.Command command;
    private final History.Operation operation;
    private final Mono<ByteString> result;
    private final Runnable onSuccess;
    private int retries = loop.chance(0.6) ? 3 : 0;
    // Whether the history allows this call to take effect.
    private boolean possible;
    // Whether a subscriber has got a result or an indeterminate failure.
    private boolean mayBeApplied;

    Proposal(Caller caller, Workload.Command command, Runnable onSuccess) {
      this.caller = caller;
      this.command = command;
      this.operation = command.operation();
      this.onSuccess = onSuccess;
      this.result =
          operation.hasRequestId
              ? caller.handle.propose("request-" + operation.number, command.bytes())
              : caller.handle.propose(command.bytes());
    }

    void subscribe() {
      if (!possible) {
        possible = true;
        history.proposed(operation);
      }
      Disposable subscription =
          call(
              caller,
              "command " + operation.number,
              Workload.outcomeOf(result.doOnCancel(this::retry)),
              this::succeeded,
              this::failed);
      if (loop.chance(0.1)) {
        loop.after(loop.skewed(cluster.timeouts(1)), subscription::dispose);
      }
    }

    private void succeeded(History.Outcome outcome) {
      loop.count(Statistic.HANDLE_COMMAND_SUCCEEDED);
      mayBeApplied = true;
      history.succeeded(operation, outcome, Long.MAX_VALUE);
      onSuccess.run();
      long position = history.position(operation);
      // A rejection shows the state before it.
      saw(caller, outcome.rejected() ? history.horizon(position) : position);
      if (loop.chance(0.1)) {
        retry();
      }
    }

    private void failed(Throwable error) {
      if (error instanceof RequestException e && e.isIndeterminate()) {
        loop.count(Statistic.HANDLE_COMMAND_INDETERMINATE);
        if (e.getMessage() != null && e.getMessage().contains("forgotten")) {
          loop.count(Statistic.HANDLE_SESSION_FORGOTTEN);
        }
        mayBeApplied = true;
      } else if (mayBeApplied) {
        caller.process.violation("a command that may be applied has failed definitely", error);
      } else {
        loop.count(Statistic.HANDLE_COMMAND_FAILED);
        possible = false;
        history.failedDefinitely(operation);
      }
      if (!(error instanceof CommandTooLargeException)
          || command.bytes().size() <= cluster.settings.maxCommandBytes) {
        checkDocumented(caller, error);
        retry();
      }
    }

    private void retry() {
      if (retries-- > 0) {
        Runnable again =
            () -> {
              if (!finished) {
                subscribe();
              }
            };
        loop.after(loop.skewed(cluster.timeouts(8)), () -> caller.process.run(again));
      }
    }
  }

  /** Notes a state that a caller has seen, and sometimes checks at once that it stays seen. */
  private void saw(Caller caller, long position) {
    seen.merge(caller.process, position, Math::max);
    if (!finished && loop.chance(0.3)) {
      read(caller, ReadConsistency.STALE, () -> {});
    }
  }

  private void read(Caller caller, ReadConsistency consistency, Runnable onSuccess) {
    long horizon = consistency == ReadConsistency.STALE ? 0 : history.horizon();
    Mono<Long> read = caller.handle.read(consistency, ByteString.EMPTY);
    read(caller, consistency.name(), read, horizon, onSuccess);
  }

  /** Repeats a stale read, so that some follow each other on different members. */
  private void poll(Caller caller, long times) {
    if (times > 0 && !finished) {
      read(caller, ReadConsistency.STALE, () -> {});
      loop.after(
          loop.skewed(cluster.timeouts(3)),
          () -> caller.process.run(() -> poll(caller, times - 1)));
    }
  }

  private void readStale(Caller caller) {
    long maxAge = 1 + loop.skewed(cluster.timeouts(6));
    read(
        caller,
        "bounded stale",
        caller.handle.readStale(Duration.ofNanos(maxAge), ByteString.EMPTY),
        history.horizonBefore(cluster.settings.withDrift(maxAge)),
        () -> loop.count(Statistic.BOUNDED_READ_SUCCEEDED));
  }

  private void read(Caller caller, String kind, Mono<Long> read, long horizon, Runnable onSuccess) {
    long before = seen.getOrDefault(caller.process, 0L);
    call(
        caller,
        kind + " read",
        read.single(),
        position -> {
          loop.count(Statistic.HANDLE_READ_SUCCEEDED);
          history.read(caller.process, kind, horizon, position);
          if (position < before) {
            caller.process.violation(
                "a " + kind + " read has gone back from position " + before + " to " + position);
          }
          seen.merge(caller.process, position, Math::max);
          onSuccess.run();
        },
        error -> checkDocumented(caller, error));
  }

  private void checkDocumented(Caller caller, Throwable error) {
    if (!(error instanceof RequestException)
        && !(error instanceof UnknownGroupException && group.deleted)) {
      caller.process.violation("the handle of " + group + " failed with a wrong error", error);
    }
  }

  private <T> Disposable call(
      Caller caller,
      String name,
      Mono<T> request,
      Consumer<T> onResult,
      Consumer<Throwable> onError) {
    SimulatedProcess process = caller.process;
    String prefix = process + " " + name + " through the handle of " + group;
    loop.note(prefix);
    Disposable subscription =
        request.subscribe(
            result -> {
              if (process.alive()) {
                loop.note(prefix + " succeeded");
                onResult.accept(result);
              }
            },
            error -> {
              if (process.alive()) {
                loop.note(prefix + " failed: " + Workload.describe(error));
                onError.accept(error);
              }
            });
    long start = loop.now();
    // Locating the group and renewing a session have timeouts of their own.
    loop.after(
        3 * clientTimeout(),
        () -> {
          if (!subscription.isDisposed() && process.pausedUntil() < start) {
            process.violation(name + " has outlived the request timeout");
          }
        });
    return subscription;
  }

  private List<Watcher> open() {
    return watchers.stream()
        .filter(watcher -> !watcher.isDisposed() && watcher.caller.process.alive())
        .toList();
  }

  private void watch(Caller caller) {
    if (!finished) {
      loop.note(caller.process + " watches through the handle of " + group);
      Watcher watcher = new Watcher(caller);
      watchers.add(watcher);
      caller.handle.watch(ByteString.EMPTY).subscribe(watcher);
    }
  }

  private final class Watcher extends BaseSubscriber<Long> {
    final Caller caller;
    private final long horizon = history.horizon();
    private final boolean slow = loop.chance(0.3);
    long last = -1;

    Watcher(Caller caller) {
      this.caller = caller;
    }

    @Override
    protected void hookOnSubscribe(Subscription subscription) {
      request(slow ? 1 : Long.MAX_VALUE);
    }

    @Override
    protected void hookOnNext(Long position) {
      if (!caller.process.alive()) {
        return;
      }
      history.read(caller.process, "watched", horizon, position);
      if (position <= last) {
        caller.process.violation(
            "a watch emitted the value at position " + position + " after that at " + last);
      }
      last = position;
      saw(caller, position);
      if (slow) {
        loop.after(loop.skewed(cluster.timeouts(3)), () -> caller.process.run(() -> request(1)));
      }
    }

    @Override
    protected void hookOnComplete() {
      caller.process.violation("a watch has completed");
    }

    @Override
    protected void hookOnError(Throwable error) {
      checkDocumented(caller, error);
    }

    @Override
    public String toString() {
      return caller.process + " at position " + last;
    }
  }
}
