// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static io.raftwire.raft.client.RequestException.Reason.OVERLOADED;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many groups whose commands, all proposed on host 1, cross the same links. */
@Tag("long")
class SharedLinksTest {

  private static final int GROUPS = 24;
  private static final int COMMAND_BYTES = 16_000;

  // Per election timeout and thin link.
  private static final int CARRIED_COMMANDS = 8;

  // In election timeouts. The overload outlasts the request timeout.
  private static final int OVERLOAD = 20;

  @Test
  void whatDoesNotFitIsRefusedAndAQuietGroupIsServed() {
    simulate(
        3,
        group -> List.of(1, 2, 3),
        hosts -> {
          limit(hosts, 1, 2, 3);
          Writes busy = new Writes(hosts);
          Writes quiet = new Writes(hosts);
          for (int i = 0; i < OVERLOAD; i++) {
            quiet.write(0, 100);
            busy.offer(1, GROUPS, 4 * CARRIED_COMMANDS);
          }

          assertThat(busy.failures()).containsOnly(OVERLOADED);
          assertThat(busy.succeeded).isGreaterThan(OVERLOAD * CARRIED_COMMANDS);
          assertThat(quiet.failures()).isEmpty();
        });
  }

  @Test
  void saturatedLinksDoNotLimitTheGroupsThatHaveAQuorumWithoutThem() {
    int half = GROUPS / 2;
    simulate(
        5,
        group -> group < half ? List.of(1, 4, 5) : List.of(1, 2, 3),
        hosts -> {
          limit(hosts, 1, 4, 5);
          Writes thin = new Writes(hosts);
          Writes fast = new Writes(hosts);
          for (int i = 0; i < OVERLOAD; i++) {
            IntStream.range(half, GROUPS).forEach(group -> fast.write(group, COMMAND_BYTES));
            thin.offer(0, half, 4 * CARRIED_COMMANDS);
          }

          assertThat(thin.failures()).containsOnly(OVERLOADED);
          assertThat(fast.failures()).isEmpty();
        });
  }

  @Test
  void groupsWhoseStateMachinesHangDoNotHoldTheWindow() {
    simulate(
        3,
        group -> List.of(1, 2, 3),
        hosts -> {
          Writes stuck = new Writes(hosts);
          for (int group = 0; group < 9; group++) {
            replica(hosts, group).process.scheduler(Pool.APPLY).hang();
            stuck.write(group, 1 << 20);
            hosts.loop.run(hosts.cluster.timeouts(1));
          }
          IntStream.range(0, 9).forEach(group -> stuck.write(group, 200_000));
          assertOthersAreServed(hosts, 9);
        });
  }

  @Test
  void groupsWithoutAQuorumDoNotHoldTheWindow() {
    simulate(
        5,
        group -> group < 9 ? List.of(1, 4, 5) : List.of(1, 2, 4),
        hosts -> {
          for (Machine host : List.of(hosts.host(4), hosts.host(5))) {
            host.downUntil = Long.MAX_VALUE;
            host.crash(false);
          }
          Writes stuck = new Writes(hosts);
          IntStream.range(0, 9).forEach(group -> stuck.write(group, 200_000));
          assertOthersAreServed(hosts, 9);
        });
  }

  private static void assertOthersAreServed(HostDriver hosts, int first) {
    Writes others = new Writes(hosts);
    for (int i = 0; i < 4; i++) {
      others.offer(first, GROUPS, GROUPS);
    }
    assertThat(others.failures()).isEmpty();
  }

  private static NodeInstance replica(HostDriver hosts, int group) {
    return Objects.requireNonNull(hosts.group(group).group().node(hosts.host(1)));
  }

  private static void limit(HostDriver hosts, int... ids) {
    long bandwidth = CARRIED_COMMANDS * COMMAND_BYTES * 1_000_000_000L / hosts.cluster.timeouts(1);
    hosts.cluster.forEachLink(
        IntStream.of(ids).mapToObj(hosts::host).toList(), link -> link.bandwidth = bandwidth);
  }

  private static void simulate(
      int size, IntFunction<List<Integer>> placement, Consumer<HostDriver> script) {
    Runner.ofHosts(
            settings -> {
              settings.size = size;
              settings.threads = 2;
              settings.balanceLeaders = false;
              settings.electionTimeout = 5 * settings.heartbeat;
              settings.requestTimeout = 12 * settings.electionTimeout;
              settings.maxCommandBytes = 4 << 20;
              settings.memoryBytes = 256 << 20;
              settings.maxLogBytes = 256 << 20;
              settings.snapshotCount = 100_000;
              settings.retainedRequestIds = 100_000;
              settings.laneCapacity = 4096;
              settings.speedUp();
            },
            hosts -> {
              hosts.cluster.heal();
              for (int group = 0; group < GROUPS; group++) {
                hosts.create(group, placement.apply(group).stream().map(hosts::host).toList());
              }
              hosts.awaitConvergence();
              script.accept(hosts);
            },
            null)
        .run(1, 2, 1)
        .assertNoViolations();
  }

  /** The outcomes of some commands. */
  private static final class Writes {
    private final HostDriver hosts;
    private final List<RequestException.Reason> failures = new ArrayList<>();
    private int proposed;
    private int succeeded;

    Writes(HostDriver hosts) {
      this.hosts = hosts;
    }

    /** Spreads commands over one election timeout, and over a range of groups. */
    void offer(int fromGroup, int toGroup, int commands) {
      for (int i = 0; i < commands; i++) {
        write(fromGroup + proposed % (toGroup - fromGroup), COMMAND_BYTES);
        hosts.loop.run(hosts.cluster.timeouts(1) / commands);
      }
    }

    void write(int group, int bytes) {
      proposed++;
      hosts
          .group(group)
          .workload()
          .write(
              replica(hosts, group),
              bytes,
              failure -> {
                if (failure == null) {
                  succeeded++;
                } else {
                  failures.add(failure);
                }
              });
    }

    /** Waits for all outcomes, and returns the failures. */
    List<RequestException.Reason> failures() {
      hosts.cluster.await(
          () -> "the writes do not terminate", () -> succeeded + failures.size() == proposed);
      return failures;
    }
  }
}
