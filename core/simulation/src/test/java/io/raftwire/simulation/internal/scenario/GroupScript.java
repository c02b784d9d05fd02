// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.host.RaftHost;
import io.raftwire.raftpb.Message;
import io.raftwire.simulation.Simulation;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import io.raftwire.simulation.internal.network.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Drives groups on three simulated hosts with fixed timeouts. Times are in milliseconds. */
final class GroupScript {

  static final long MILLISECOND = 1_000_000;
  private static final long SEED = Long.getLong("seed", 1);

  final HostDriver hosts;
  // The groups' messages since they fell asleep.
  final List<Message> sent = new ArrayList<>();
  Predicate<Message> lose = message -> false;

  private GroupScript(HostDriver hosts, int groups) {
    this.hosts = hosts;
    Network network = hosts.cluster.network;
    network.faulty = false;
    hosts.cluster.onSend =
        (sender, message) -> {
          sent.add(message);
          network.faulty = lose.test(message);
          if (network.faulty) {
            hosts.loop.after(0, () -> network.faulty = false);
          }
        };
    for (int id = 0; id < groups; id++) {
      hosts.create(id, hosts.cluster.hosts.subList(0, 3));
    }
    settle();
  }

  static void simulate(int groups, Consumer<GroupScript> test) {
    simulate(settings -> {}, groups, test);
  }

  /** Runs a test that starts when all groups have just fallen asleep; returns the counters. */
  static Map<String, Long> simulate(
      Consumer<RunSettings> overrides, int groups, Consumer<GroupScript> test) {
    Consumer<RunSettings> defaults =
        settings -> {
          settings.size = 3;
          settings.threads = 2;
          settings.quiescence = true;
          settings.balanceLeaders = false;
          settings.versions = false;
          settings.heartbeat = 100 * MILLISECOND;
          settings.electionTimeout = 1000 * MILLISECOND;
          settings.requestTimeout = 7000 * MILLISECOND;
          settings.maxCommandBytes = 4 << 20;
          settings.memoryBytes = 64 << 20;
          settings.maxLogBytes = 16 << 20;
          settings.snapshotCount = 100_000;
          settings.networkLatency = MILLISECOND;
          settings.threadLatency = MILLISECOND / 100;
          settings.diskLatency = MILLISECOND / 10;
          settings.applyLatency = MILLISECOND / 10;
          settings.snapshotLatency = MILLISECOND;
          settings.laneCapacity = Integer.MAX_VALUE;
          settings.clockDrift = 0;
          settings.reordering = 0;
          settings.restoreFailure = 0;
          // Only while the network is faulty, which is for the messages that a test selects.
          settings.loss = 1;
        };
    Runner runner =
        Runner.ofHosts(
            defaults.andThen(overrides),
            hosts -> test.accept(new GroupScript(hosts, groups)),
            Boolean.getBoolean("trace") ? System.out::println : null);
    Simulation.Report report = runner.run(SEED, 1, 1);
    assertThat(report.violations()).isEmpty();
    return report.counters();
  }

  void settle() {
    within(20_000, "the start", () -> hosts.operator.isIdle() && converged());
    // So that all sweeps are equally far away.
    hosts.live().forEach(each -> each.workload().propose(leader(each.group().id), () -> {}));
    run(100);
    within(2000, "sleep", this::allAsleep);
    sent.clear();
  }

  void run(long time) {
    hosts.loop.run(time * MILLISECOND);
  }

  void within(long limit, String what, BooleanSupplier condition) {
    for (long time = 0; !condition.getAsBoolean() && !hosts.loop.failed(); time += 10) {
      assertThat(time).as(() -> "waiting for " + what + hosts.cluster.describe()).isLessThan(limit);
      run(10);
    }
  }

  void write(NodeInstance via, long limit) {
    AtomicBoolean done = new AtomicBoolean();
    hosts.group(via.group.id).workload().write(via, 0, failure -> done.set(failure == null));
    within(limit, "a write", done::get);
  }

  RaftHost<?, ?, ?> raft(Machine host) {
    return ((HostIncarnation) Objects.requireNonNull(host.current)).raft;
  }

  void kill(Machine host) {
    host.downUntil = Long.MAX_VALUE;
    host.crash(false);
  }

  /** Stops a replica without a leadership transfer, and keeps the supervisor away from it. */
  void killForGood(NodeInstance node) {
    ((HostIncarnation) node.incarnation).busy.add(node.group.id);
    node.raft().kill().subscribe();
  }

  List<NodeInstance> nodes(Predicate<NodeInstance> filter) {
    return hosts.live().stream()
        .flatMap(each -> each.group().up().stream())
        .filter(filter)
        .toList();
  }

  NodeInstance leader(long group) {
    return Objects.requireNonNull(hosts.group(group).liveness().leader());
  }

  NodeInstance follower(long group) {
    return others(leader(group)).get(0);
  }

  List<NodeInstance> others(NodeInstance node) {
    return node.group.up().stream().filter(other -> !other.equals(node)).toList();
  }

  List<NodeInstance> awakeOn(Machine host) {
    return nodes(node -> node.host.equals(host) && !node.asleep());
  }

  List<Long> terms() {
    return nodes(node -> true).stream().map(node -> node.raft().status().term()).toList();
  }

  boolean allAsleep() {
    return nodes(node -> !node.asleep()).isEmpty();
  }

  boolean ledWithout(Machine host) {
    return nodes(node -> node.leads() && !node.host.equals(host)).size() == hosts.live().size();
  }

  boolean converged() {
    return hosts.live().stream()
        .allMatch(
            each -> {
              NodeInstance leader = each.liveness().leader();
              return leader != null
                  && leader.raft().status().readyToLead()
                  && each.group().up().size() == each.group().voters().size()
                  && each.group().up().stream()
                      .allMatch(
                          node ->
                              node.raft().status().appliedIndex()
                                  == leader.raft().status().commitIndex());
            });
  }
}
