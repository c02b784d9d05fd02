// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import io.raftwire.MemberId;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import io.raftwire.simulation.internal.check.History;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.kernel.Statistic;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/**
 * Lets the wall clocks jump, sets the deadlines of the built-in state machines, and checks that
 * deadlines fire, that the time advances, and that a reset sets it back. The history checks when
 * deadlines fire, and that the time is not ahead of a majority's clocks.
 */
final class Deadlines {

  private static final long NONE = Long.MAX_VALUE;
  // A later deadline stands for "never", and the clocks do not jump there.
  private static final Instant FAR = Instant.parse("3000-01-01T00:00:00Z");
  private static final List<Duration> SPANS =
      List.of(
          Duration.ofSeconds(1), Duration.ofMinutes(1), Duration.ofHours(1), Duration.ofDays(1));
  private static final long YEAR = Duration.ofDays(365).toMillis();
  // A state machine may set a further deadline whenever one fires.
  private static final int MAX_JUMPS = 8;

  private final Group group;
  private final Workload workload;
  private final Cluster cluster;
  private final SimulationLoop loop;
  private final boolean builtIn;

  Deadlines(Group group, Workload workload) {
    this.group = group;
    this.workload = workload;
    this.cluster = group.cluster;
    this.loop = cluster.loop;
    this.builtIn = !group.application.realFiles();
  }

  /** Moves the clocks and the deadlines as long as a condition holds. */
  void start(BooleanSupplier active) {
    cluster.hosts.forEach(
        host -> host.setWallClock(loop.millis() + loop.between(-millis(2), millis(2))));
    loop.repeat(cluster.settings.duration / 6, active, this::jump);
    if (builtIn) {
      if (loop.chance(0.6)) {
        for (Machine host :
            loop.shuffled(cluster.hosts).subList(0, (cluster.hosts.size() - 1) / 2)) {
          long error = loop.chance(0.7) ? YEAR : -YEAR;
          loop.after(
              loop.skewed(cluster.settings.duration / 2),
              () -> host.setWallClock(host.wallClock() + error));
        }
      }
      loop.repeat(
          cluster.settings.duration / 20,
          active,
          () ->
              set(
                  group.up(),
                  loop.chance(0.15) ? 0 : loop.chance(0.2) ? span() : 1 + loop.skewed(millis(4))));
    }
  }

  private void set(List<NodeInstance> members, long millis) {
    if (!members.isEmpty()) {
      workload.write(loop.pick(members), Application.timer(loop.random, millis));
    }
  }

  // A jump ends at the next deadline, or a periodic one would fire for each period that it skips.
  private void jump() {
    List<Machine> hosts = loop.chance(0.5) ? cluster.hosts : List.of(loop.pick(cluster.hosts));
    if (loop.chance(0.3)) {
      jumpBack(hosts);
    } else if (next() != NONE) {
      advance(hosts, next() - loop.skewed(millis(1)));
    } else {
      advance(cluster.hosts, latest() + span());
    }
  }

  private void jumpBack(List<Machine> hosts) {
    long span = span();
    hosts.forEach(host -> host.setWallClock(host.wallClock() - span));
  }

  private static void advance(List<Machine> hosts, long millis) {
    hosts.stream()
        .filter(host -> host.wallClock() < millis)
        .forEach(host -> host.setWallClock(millis));
  }

  /** Checks on healthy members that the deadlines fire, and that nothing else is written. */
  void finish() {
    loop.note("awaiting deadlines");
    if (builtIn) {
      fireWithoutHelp();
      if (loop.chance(0.3)) {
        advanceAcrossLeaders();
      }
      if (loop.chance(0.4)) {
        reset();
      }
      if (loop.chance(0.5)) {
        set(group.leaders(), Duration.ofDays(1).toMillis());
      }
      awaitSilence();
    }
    long start = latest();
    for (int i = 0; i < MAX_JUMPS && next() != NONE && !loop.failed(); i++) {
      // Each jump at least doubles the distance, so that many near deadlines hide no far one.
      long due = Math.max(next(), latest() + (latest() - start));
      List<NodeInstance> sleepers = group.leaders().stream().filter(NodeInstance::asleep).toList();
      long jumpedAt = loop.now();
      advance(cluster.hosts, due);
      loop.run(cluster.timeouts(sleepers.isEmpty() ? 0 : 2));
      for (NodeInstance leader : sleepers) {
        // The host's sweep would wake it later, and so hide that it has missed its deadline.
        if (leader.running && leader.asleepSince <= jumpedAt) {
          leader.violation("sleeps although its deadline is due");
        }
      }
      awaitFired(due);
    }
  }

  /** Checks that a near deadline fires although no clock jumps forward. */
  private void fireWithoutHelp() {
    long before = next();
    set(group.leaders(), 1 + loop.skewed(millis(6)));
    loop.run(cluster.timeouts(1));
    long due = next();
    long applied = group.history.time().toEpochMilli();
    if (due != before && due <= applied + millis(7)) {
      if (loop.chance(0.5)) {
        jumpBack(cluster.hosts);
      }
      if (loop.chance(0.3)) {
        group.leaders().forEach(leader -> leader.host.crash(true));
      }
      awaitFired(due);
    }
  }

  /** Checks that the time advances while the clocks are earlier and the leader keeps changing. */
  private void advanceAcrossLeaders() {
    cluster.hosts.forEach(host -> host.setWallClock(host.wallClock() - YEAR));
    long before = timeOfCommand();
    long installed = loop.countOf(Event.SNAPSHOT_INSTALLED);
    loop.run(cluster.timeouts(2));
    for (int i = 0; i < 10; i++) {
      MemberId to = loop.pick(group.voters());
      group
          .leaders()
          .forEach(leader -> call(leader, leader.raft().membership().transferLeadership(to)));
      loop.run(cluster.timeouts(1));
    }
    long advanced = timeOfCommand() - before;
    // A member that installs a snapshot continues from that snapshot's time.
    boolean continuous = loop.countOf(Event.SNAPSHOT_INSTALLED) == installed;
    if (advanced < millis(8) && continuous && !loop.failed()) {
      loop.violation(group + ": the time has advanced by " + advanced + " ms in " + millis(12));
    }
  }

  /**
   * Makes all clocks wrong, corrects them, and checks that a reset brings the time back for good.
   */
  private void reset() {
    long wrong = latest() + YEAR;
    advance(cluster.hosts, wrong);
    cluster.await(() -> group + ": the time ignores the clocks", () -> timeOfCommand() >= wrong);
    cluster.hosts.forEach(host -> host.setWallClock(loop.millis()));
    // A duplicate of a report carries the wrong clock for up to 13 election timeouts.
    loop.run(cluster.timeouts(cluster.network.hasLateMessages() ? 16 : 3));
    group.history.expectReset(true);
    cluster.await(
        () -> group + ": resetTime() does not set the time back",
        () -> {
          if (!group.up().isEmpty()) {
            NodeInstance via = loop.pick(group.up());
            call(via, via.raft().resetTime());
          }
          loop.run(loop.skewed(cluster.timeouts(1)));
          if (loop.chance(0.2)) {
            group.leaders().forEach(leader -> leader.host.crash(true));
          }
          return timeOfCommand() <= loop.millis() + History.TOLERANCE_MILLIS;
        });
    group.history.expectReset(false);
    group.clocksSince = loop.now();
    loop.count(Statistic.TIME_RESET);
    if (loop.chance(0.5)) {
      loop.pick(cluster.hosts).crash(true);
    }
    timeOfCommand();
  }

  private static void call(NodeInstance via, Mono<Void> operation) {
    via.process.run(() -> operation.onErrorComplete(RequestException.class).subscribe());
  }

  /** Writes until a further step is applied, and returns its time. */
  private long timeOfCommand() {
    long before = group.history.timedSteps();
    cluster.await(
        () -> group + " applies no command",
        () -> {
          if (group.history.timedSteps() == before) {
            set(group.leaders(), 0);
            loop.run(cluster.timeouts(1) / 2);
          }
          return group.history.timedSteps() > before;
        });
    return group.history.time().toEpochMilli();
  }

  private void awaitFired(long due) {
    cluster.await(
        () ->
            group
                + ": the deadline "
                + Instant.ofEpochMilli(next())
                + " does not fire, or onDeadline does not remove it",
        () -> next() > due);
  }

  private void awaitSilence() {
    cluster.await(
        () -> group + " keeps writing to its log while it is idle",
        () -> {
          long before = committed();
          loop.run(cluster.timeouts(2));
          return committed() == before;
        });
  }

  private long committed() {
    return group.up().stream()
        .mapToLong(node -> node.raft().status().commitIndex())
        .max()
        .orElse(0);
  }

  /** Returns the first millisecond in which the next deadline is due. */
  private long next() {
    return group
        .nextDeadline
        .filter(FAR::isAfter)
        .map(time -> time.isBefore(Instant.EPOCH) ? 0 : time.plusNanos(999_999).toEpochMilli())
        .orElse(NONE);
  }

  /** Returns a time that no clock has passed. */
  private long latest() {
    return loop.millis() + loop.maxClockOffset;
  }

  private long span() {
    return loop.between(1, 3 * loop.pick(SPANS).toMillis());
  }

  private long millis(int electionTimeouts) {
    return cluster.timeouts(electionTimeouts) / 1_000_000;
  }
}
