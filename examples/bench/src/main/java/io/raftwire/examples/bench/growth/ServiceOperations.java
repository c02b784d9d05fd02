// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.examples.bench.growth.CountingState.Padding;
import io.raftwire.examples.bench.growth.Service.Settings;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The operations that a node and a composed service have in common, for one of the two. */
final class ServiceOperations<S extends Service> {

  private static final int FIRST_LEARNER = 100;

  /** What a row does with a cluster that has been founded. */
  interface Scenario<S extends Service> {
    void run(Deployment<S> cluster, int size, Trial trial) throws Exception;
  }

  private final String prefix;
  private final Function<Settings, S> factory;

  ServiceOperations(String prefix, Function<Settings, S> factory) {
    this.prefix = prefix;
    this.factory = factory;
  }

  List<Operation> rows() {
    return List.of(
        row("commands", "commands", 17_000, 3, this::commands),
        row("queries", "queries", 23_000, 3, this::queries),
        row("cancelled-commands", "commands", 17_000, 3, cancelled(member -> member::propose)),
        row("cancelled-queries", "queries", 23_000, 3, cancelled(member -> member::query)),
        row("shared-command", "subscribers", 11_000, 3, cancelled(this::oneCommand)),
        row("statuses", "subscribers", 7_000, 1, subscribers(Service::statuses)),
        // A node checks the progress of a change once per heartbeat interval, so each is slow.
        row("learners", "members", 5, 1, this::learners),
        row("member-churn", "members", 7, 1, this::churn),
        row("replay", "commands", 43_000, 1, this::replay),
        bySnapshotSize("snapshot-take", this::takeSnapshot),
        bySnapshotSize("snapshot-send", this::sendSnapshot),
        bySnapshotSize("snapshot-restore", this::restoreSnapshot));
  }

  Operation row(String name, String unit, int usualSize, int voters, Scenario<S> scenario) {
    return row(name, unit, usualSize, voters, size -> Padding.NONE, scenario);
  }

  Operation bySnapshotSize(String name, Scenario<S> scenario) {
    return row(name, "MiB", 24, 1, Padding::ofMebibytes, scenario);
  }

  Operation bySnapshotFiles(String name, Scenario<S> scenario) {
    return row(name, "files", 230, 1, Padding::ofFiles, scenario);
  }

  private Operation row(
      String name,
      String unit,
      int usualSize,
      int voters,
      IntFunction<Padding> padding,
      Scenario<S> scenario) {
    return new Operation(
        prefix + "-" + name,
        unit,
        usualSize,
        (size, trial) -> {
          List<WeakReference<?>> stopped = run(scenario, voters, padding.apply(size), size, trial);
          // Timers refer to a stopped member for a moment, which would raise the next baseline.
          Deployment.await("that the stopped members are collected", () -> areCollected(stopped));
        });
  }

  private List<WeakReference<?>> run(
      Scenario<S> scenario, int voters, Padding padding, int size, Trial trial) throws Exception {
    try (var cluster = new Deployment<>(factory, voters, padding, trial)) {
      scenario.run(cluster, size, trial);
      trial.measureHeap();
      return cluster.states();
    }
  }

  private static boolean areCollected(List<WeakReference<?>> references) {
    System.gc();
    return references.stream().allMatch(reference -> reference.refersTo(null));
  }

  private void commands(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    follow(leader::propose, 1, Mono.empty(), 0, size, trial);
    expect(size, leader.query().block());
  }

  private void queries(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    leader.propose().block();
    follow(
        () -> leader.query().filter(count -> count == 1).single(), 1, Mono.empty(), 0, size, trial);
  }

  /** Returns a scenario in which requests wait for a quorum, and are cancelled. */
  private Scenario<S> cancelled(Function<S, Supplier<Mono<Long>>> requests) {
    return (cluster, size, trial) -> {
      S member = cluster.loseQuorum();
      Audience callers = new Audience();
      trial.time(
          () -> {
            callers.subscribe(size, requests.apply(member));
            member.roundTrip().block();
          });
      trial.measureHeap();
      trial.time(
          () -> {
            callers.cancel();
            member.roundTrip().block();
          });
      callers.expect(0);
    };
  }

  private Supplier<Mono<Long>> oneCommand(S member) {
    Mono<Long> command = member.propose();
    return () -> command;
  }

  /** Returns a scenario in which subscribers come, get the present value, and cancel. */
  Scenario<S> subscribers(Function<S, Flux<?>> source) {
    return (cluster, size, trial) -> {
      S leader = cluster.leader();
      // A later value would be counted as well.
      Flux<?> first = source.apply(leader).distinctUntilChanged(value -> true);
      follow(() -> first, 1, Mono.empty(), 0, size, trial);
    };
  }

  /**
   * Times subscribers that come, get items before and after a change, and cancel.
   *
   * @param before the number of items for each subscriber before the change
   */
  static void follow(
      Supplier<Publisher<?>> source, int before, Mono<?> change, int after, int size, Trial trial)
      throws Exception {
    Audience audience = new Audience();
    trial.time(
        () -> {
          audience.subscribe(size, source);
          audience.expect((long) before * size);
          change.block();
          audience.expect((long) (before + after) * size);
        });
    trial.measureHeap();
    trial.time(audience::cancel);
  }

  /** Adds all learners, and then removes them in random order. */
  private void learners(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    List<MemberId> learners = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      MemberId id = MemberId.of(FIRST_LEARNER + (long) i);
      PeerUrls urls = cluster.unreachableUrls();
      trial.time(() -> leader.addLearner(id, urls).block());
      learners.add(id);
    }
    trial.measureHeap();
    Collections.shuffle(learners, new Random(1));
    trial.time(() -> learners.forEach(id -> leader.remove(id).block()));
    expect(1, leader.propose().block());
  }

  /** Removes each learner before it adds the next one. */
  private void churn(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    for (int i = 0; i < size; i++) {
      MemberId id = MemberId.of(FIRST_LEARNER + (long) i);
      PeerUrls urls = cluster.unreachableUrls();
      trial.time(() -> leader.addLearner(id, urls).then(leader.remove(id)).block());
    }
    expect(1, leader.propose().block());
  }

  private void replay(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    Flux.range(0, size).flatMap(i -> leader.propose()).blockLast();
    // A sole voter stores the commit index of its commands with its next write.
    leader.propose().block();
    S restarted = cluster.replace(leader);
    CountingState state = restarted.settings().state();
    trial.time(
        () -> {
          restarted.start().block();
          Deployment.await("all commands", () -> state.count() >= size);
        });
    expect(size + 1L, restarted.query().block());
  }

  void takeSnapshot(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    trial.time(() -> leader.snapshot().block());
    S restarted = cluster.replace(leader);
    restarted.start().block();
    awaitRestore(restarted);
  }

  void sendSnapshot(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    S learner = cluster.newMember();
    leader.addLearner(learner.settings().id(), learner.settings().urls()).block();
    leader.snapshot().block();
    timeRestore(learner, trial);
  }

  void restoreSnapshot(Deployment<S> cluster, int size, Trial trial) throws Exception {
    S leader = cluster.leader();
    leader.snapshot().block();
    timeRestore(cluster.replace(leader), trial);
  }

  private static void timeRestore(Service member, Trial trial) throws Exception {
    trial.time(
        () -> {
          member.start().block();
          awaitRestore(member);
        });
  }

  private static void awaitRestore(Service member) throws InterruptedException {
    CountingState state = member.settings().state();
    Deployment.await("the whole snapshot", state::isRestored);
    expect(1, state.count());
  }

  static void expect(long expected, @Nullable Long result) {
    if (!Objects.equals(result, expected)) {
      throw new IllegalStateException("result: " + result + " (expected: " + expected + ")");
    }
  }
}
