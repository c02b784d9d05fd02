// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Incarnation;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

/**
 * A command of an impatient operator. It goes to any program, and again to others until one call
 * has succeeded. Some calls are interrupted.
 */
final class OperatorCommand {
  private final Cluster cluster;
  private final String name;
  private final Function<Incarnation, Mono<?>> call;
  private Predicate<Throwable> expected = error -> false;

  private boolean done;
  private int calls;

  OperatorCommand(Cluster cluster, String name, Function<Incarnation, Mono<?>> call) {
    this.cluster = cluster;
    this.name = name;
    this.call = call;
  }

  /** Founds a cluster, and repeats the command needlessly while a condition holds. */
  static OperatorCommand found(Cluster cluster, BooleanSupplier again) {
    OperatorCommand found =
        new OperatorCommand(
            cluster,
            "found()",
            via -> {
              cluster.founded = true;
              return via.found();
            });
    found.start();
    cluster.loop.repeat(cluster.timeouts(3), again, found::issue);
    return found;
  }

  /** Allows the command to fail with some errors, besides injected ones and those of requests. */
  OperatorCommand expecting(Predicate<Throwable> errors) {
    expected = errors;
    return this;
  }

  OperatorCommand start() {
    issue();
    cluster.loop.repeat(
        cluster.timeouts(1) / 2,
        () -> !done,
        () -> {
          // A call may wait for long, and its program may have crashed.
          if (cluster.loop.chance(2.0 / (1 + calls)) || cluster.loop.chance(0.2)) {
            issue();
          }
        });
    return this;
  }

  @Override
  public String toString() {
    return name;
  }

  boolean isDone() {
    return done;
  }

  /** Calls one program, if any responds. */
  void issue() {
    SimulationLoop loop = cluster.loop;
    List<Incarnation> up = cluster.up().stream().filter(Incarnation::responds).toList();
    if (!up.isEmpty()) {
      Incarnation via = loop.pick(up);
      calls++;
      Disposable pending = via.call(name, call.apply(via), expected, () -> done = true);
      if (loop.chance(0.15)) {
        loop.after(loop.skewed(cluster.timeouts(1)), () -> via.process.run(pending::dispose));
      }
    }
  }
}
