// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the simulation does for a user's state machine whose entries expire. */
@Tag("long")
class SimulatedTimeTest {

  private static final List<Duration> TIMES_TO_LIVE =
      List.of(Duration.ofMinutes(1), Duration.ofHours(1), Duration.ofDays(30));

  @Test
  void deadlinesOfMinutesHoursAndDaysFire() {
    Set<Long> expired = ConcurrentHashMap.newKeySet();
    Supplier<Leases> leases =
        () ->
            new Leases() {
              @Override
              public void onDeadline(Context context) {
                Set<Long> before = Set.copyOf(expiries.keySet());
                super.onDeadline(context);
                before.stream().filter(key -> !expiries.containsKey(key)).forEach(expired::add);
              }
            };

    simulation(leases).run(1, 4).assertNoViolations();

    assertThat(expired).containsExactlyInAnyOrder(0L, 1L, 2L);
  }

  @Test
  void aSnapshotWithoutTheDeadlinesIsCaughtAlthoughTheViewOmitsThem() {
    Supplier<Leases> leases =
        () ->
            new Leases() {
              @Override
              public void restore(Path snapshot) throws IOException {
                super.restore(snapshot);
                expiries.replaceAll((key, expiry) -> expiry + 1);
              }
            };

    assertViolation(simulation(leases).run(1, 8), "the snapshot is incomplete");
  }

  @Test
  void anExpiryByTheWallClockIsCaughtInEveryRun() {
    Simulation.Report report = simulation(WallClockLeases::new).run(1, 3);

    assertThat(report.violations()).hasSize(3);
    assertViolation(report, "WallClockLeases.isExpired -> java.time.Instant.now");
  }

  @Test
  void aStateMachineThatOnlyMeasuresMayReadTheClock() {
    Supplier<Leases> leases =
        () ->
            new Leases() {
              @Override
              public Long apply(Long key, Context context) {
                appliedAt = System.currentTimeMillis();
                return super.apply(key, context);
              }
            };

    assertViolation(simulation(leases).run(1, 1), "withSystemClock()");
    simulation(leases).withSystemClock().run(1, 1).assertNoViolations();
  }

  @Test
  void aLiveViewOfCollectionsIsCopied() {
    simulation(Leases::new)
        .withState(leases -> List.of(Collections.unmodifiableMap(leases.expiries)))
        .run(1, 3)
        .assertNoViolations();
  }

  @Test
  void anyOtherLiveViewIsNamed() {
    record View(Map<Long, Long> expiries) {}

    assertViolation(
        simulation(Leases::new).withState(leases -> new View(leases.expiries)).run(1, 3),
        "live view");
  }

  private static void assertViolation(Simulation.Report report, String message) {
    assertThat(report.violations())
        .isNotEmpty()
        .allSatisfy(violation -> assertThat(violation.message()).contains(message));
  }

  private static Simulation<Long, Long, Leases> simulation(Supplier<Leases> stateMachines) {
    return Simulation.of(stateMachines, Codec.LONG, Codec.LONG)
        .withCommands(random -> random.nextLong(TIMES_TO_LIVE.size()))
        .withState(leases -> Set.copyOf(leases.expiries.keySet()));
  }

  /** A command renews the lease with its number. */
  static class Leases implements StateMachine<Long, Long> {
    final Map<Long, Long> expiries = new TreeMap<>();
    long appliedAt;

    @Override
    public Long apply(Long key, Context context) {
      expiries.put(key, context.time().plus(TIMES_TO_LIVE.get(key.intValue())).toEpochMilli());
      return key;
    }

    @Override
    public Optional<Instant> nextDeadline() {
      return expiries.values().stream().min(Long::compare).map(Instant::ofEpochMilli);
    }

    @Override
    public void onDeadline(Context context) {
      expiries.values().removeIf(expiry -> expiry <= context.time().toEpochMilli());
    }

    /** The state machine never calls this, so the clock does not count against it. */
    long idleMillis() {
      return System.currentTimeMillis() - appliedAt;
    }

    @Override
    public SnapshotWriter snapshot() {
      List<String> lines =
          expiries.entrySet().stream().map(each -> each.getKey() + " " + each.getValue()).toList();
      return target -> Files.write(target, lines);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      expiries.clear();
      for (String line : Files.readAllLines(snapshot)) {
        String[] fields = line.split(" ", -1);
        expiries.put(Long.valueOf(fields[0]), Long.valueOf(fields[1]));
      }
    }
  }

  /** It reaches the clock after a switch, through a lambda and another method. */
  private static final class WallClockLeases extends Leases {
    @Override
    public Long apply(Long key, Context context) {
      long seconds =
          switch (key.intValue()) {
            case 0 -> 10;
            case 1 -> 60;
            case 2 -> 600;
            default -> 3600;
          };
      expiries.values().removeIf(expiry -> isExpired(expiry));
      expiries.put(key, Instant.parse("2900-01-01T00:00:00Z").plusSeconds(seconds).toEpochMilli());
      return key;
    }

    private static boolean isExpired(long expiry) {
      return expiry < Instant.now().toEpochMilli();
    }

    @Override
    public Optional<Instant> nextDeadline() {
      return Optional.empty();
    }
  }
}
