// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import io.raftwire.MemberRemovedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.InjectedFault;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/** One start of a host's program, and the checks of how it starts and terminates. */
public abstract class Incarnation {

  public static final String DIRECTORY = "data";

  public final Machine host;
  final Cluster cluster;
  final SimulationLoop loop;
  public final SimulatedProcess process;
  public final SimulatedFileSystem fileSystem;

  /** The settings with which the program was built. */
  public final RunSettings settings;

  /** Whether the program has the next release of the state machines. */
  public final boolean upgraded;

  /** The current node of each group. */
  public final Map<Long, NodeInstance> nodes = new TreeMap<>();

  /** All nodes of this process, including those that have terminated. */
  public final List<NodeInstance> started = new ArrayList<>();

  /** Whether {@code start()} has completed. */
  public boolean running;

  public boolean stopping;

  /** The number of the operator's commands and stops that have yet to terminate. */
  int pending;

  private boolean terminated;

  Incarnation(Machine host, String name) {
    this.host = host;
    this.upgraded = host.upgraded;
    this.cluster = host.cluster;
    this.loop = cluster.loop;
    this.settings = cluster.settings.forStart(loop);
    this.process = new SimulatedProcess(loop, name, cluster.settings, host::wallClock);
    this.fileSystem = new SimulatedFileSystem(host.disk, process);
  }

  abstract Mono<Void> doStart();

  abstract Mono<Void> doStop();

  abstract Mono<Void> doKill();

  abstract Mono<Void> onTermination();

  abstract void onStarted();

  public abstract Mono<Void> found();

  public abstract Mono<Void> backup(Path file);

  public abstract boolean isReady();

  /** Returns whether the program's view of the groups' places is true and final. */
  boolean isSettled() {
    return true;
  }

  String describe() {
    return nodes.values().stream().map(NodeInstance::describe).toList().toString();
  }

  /** Returns the instance of a group to which this program's replica belongs, if there is one. */
  final @Nullable Group instance(long id) {
    Group group = cluster.groups.get(id);
    // A replica stays in the ended instance until its host deletes it.
    return group != null && group.ended != null && group.ended.lastIds.containsKey(host)
        ? group.ended
        : group;
  }

  /** Returns whether an operator's command would reach the program now. */
  public final boolean responds() {
    return running && !stopping && !process.paused();
  }

  /**
   * Runs an operator's command.
   *
   * @param expected the errors that it may fail with, besides injected ones and those of requests
   */
  public final Disposable call(
      String name, Mono<?> command, Predicate<Throwable> expected, Runnable onSuccess) {
    loop.note(process + " " + name);
    pending++;
    return command
        .doFinally(signal -> pending--)
        .subscribe(
            null,
            error -> {
              loop.print("  " + process + " " + name + " failed: " + error);
              if (process.alive()
                  && !InjectedFault.explains(error)
                  && !expected.test(error)
                  && !isFenced(error)
                  && !(error instanceof RequestException)) {
                process.violation(name + " failed without an injected cause", error);
              }
            },
            () -> {
              if (process.alive()) {
                loop.note(process + " " + name + " succeeded");
                onSuccess.run();
              }
            });
  }

  /** Applies the settings that nodes and hosts have in common. */
  final <B extends AbstractRaftBuilder<B>> B configure(B builder) {
    return builder
        .directory(fileSystem.getPath("/", DIRECTORY))
        .clusterName(cluster.name)
        .applicationVersion(host.version)
        .clientPort(cluster.network.clientPort(host.id, process))
        .environment(process);
  }

  /** Returns whether the program may terminate with an error that was not injected. */
  abstract boolean excuses(Throwable error);

  /** Returns whether an error rightly reports that a force has ended the cluster. */
  final boolean isFenced(Throwable error) {
    return cluster.ended && String.valueOf(error.getMessage()).contains("a force has ended");
  }

  /** Called when a state machine has returned a snapshot writer. */
  void onSnapshot() {}

  final void start() {
    loop.note(process + " starts");
    cluster.incarnations.add(this);
    cluster.programs.put(process, this);
    fileSystem.onLargeWrite = () -> cluster.onLargeWrite.accept(this);
    cluster.onStart.accept(this);
    onTermination().subscribe(null, this::terminated, () -> terminated(null));
    doStart()
        .subscribe(
            null,
            this::terminated,
            () -> {
              if (process.alive()) {
                loop.note(process + " has started");
                if (host.fencings > 0) {
                  process.violation("has started, although it knew that its cluster has ended");
                }
                running = true;
                onStarted();
                host.started = true;
              }
            });
  }

  /** Shuts the program down cleanly, and then runs an action. */
  public final void stop(Runnable action) {
    loop.note(process + " stops");
    stopping = true;
    pending++;
    doStop()
        .doFinally(signal -> pending--)
        .subscribe(
            null,
            error -> {
              if (!(error instanceof RequestException)) {
                process.violation("stop() failed", error);
              }
            },
            () -> {
              if (process.alive()) {
                loop.count(Statistic.CLEAN_STOP);
                started.forEach(node -> node.replica.stopped());
                action.run();
              }
            });
  }

  private void terminated(@Nullable Throwable error) {
    if (terminated || !process.alive()) {
      return;
    }
    terminated = true;
    loop.note(process + " has terminated");
    if (error != null) {
      loop.print("  " + error);
      if (InjectedFault.explains(error)) {
        loop.count(Statistic.FAIL_STOP);
      } else if (isFenced(error)) {
        host.fencings++;
      } else if (!excuses(error) && started.stream().noneMatch(node -> node.lacksRules(error))) {
        process.violation(
            (running ? "stopped" : "did not start") + " without an injected cause", error);
      }
    } else if (!stopping) {
      process.violation("terminated without a cause");
    }
    running = false;
    started.forEach(NodeInstance::terminated);
    fileSystem.cancelCrash();
    host.downCause = error == null ? "stopped" : error.toString();
    host.down();
    if (error instanceof MemberRemovedException removal) {
      host.onRefused.accept(removal.member());
    }
  }

  final void heal() {
    fileSystem.cancelCrash();
    started.forEach(node -> node.replica.throwAt(0));
    process.heal();
  }

  /** Releases what a crashed process holds in this JVM. */
  final void release() {
    cluster.incarnations.remove(this);
    process.kill();
    loop.draining = true;
    doKill().onErrorComplete().subscribe();
    process.drain();
    loop.draining = false;
    try {
      for (NodeInstance node : started) {
        node.replica.release();
      }
    } catch (Exception e) {
      loop.violation(process + ": closing the state machine failed", e);
    }
  }
}
