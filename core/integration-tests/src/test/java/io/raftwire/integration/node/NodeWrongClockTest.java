// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.testkit.Retries.TRANSFER_AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.Alarms;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replicated time among members whose clocks differ. The clocks stand still. */
@Tag("long")
@Timeout(180)
class NodeWrongClockTest {

  private static final long NOW = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long YEAR = Duration.ofDays(365).toMillis();
  private static final long NO_ALARM = -1;

  private record Measured(Optional<Duration> offset, Duration ahead) {}

  private final Map<Integer, Long> errors = new ConcurrentHashMap<>();
  private final Map<Integer, Measured> measured = new ConcurrentHashMap<>();
  private boolean durable;
  private final TestCluster<Long, Long, Alarms> cluster = newCluster();

  private TestCluster<Long, Long, Alarms> newCluster() {
    return new TestCluster<Long, Long, Alarms>(
            () -> durable ? new Alarms.Durable() : new Alarms(), Codec.LONG, Codec.LONG)
        .configure(this::configure);
  }

  private void configure(int id, RaftNodeBuilder<Long, Long, Alarms> builder) {
    builder
        .clock(() -> Instant.ofEpochMilli(NOW + errors.getOrDefault(id, 0L)))
        .recorder(
            new NodeRecorder() {
              @Override
              public void clocks(Optional<Duration> offset, Duration timeAhead) {
                measured.put(id, new Measured(offset, timeAhead));
              }
            });
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void awaitMeasured(int id, long offset, long ahead) {
    Measured expected =
        new Measured(Optional.of(Duration.ofMillis(offset)), Duration.ofMillis(ahead));
    await(() -> expected.equals(measured.get(id)));
  }

  private long time(int id) {
    return get(cluster.node(id).propose(NO_ALARM));
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1})
  void aMinorityDoesNotSetTheTimeAlthoughItLeads(int sign) {
    errors.putAll(Map.of(1, sign * YEAR, 2, sign * YEAR));
    cluster.start(5);
    awaitMeasured(1, sign * YEAR, 0);
    awaitMeasured(3, 0, 0);
    get(
        cluster
            .node(1)
            .membership()
            .transferLeadership(cluster.node(1).id())
            .retryWhen(TRANSFER_AFTER_PAUSE));

    assertThat(get(cluster.node(1).propose(HOUR))).isEqualTo(NOW);
    assertThat(time(3)).isEqualTo(NOW);
    assertThat(get(cluster.node(1).read(Alarms::fired))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResetKeepsTheStateAndSurvivesReplaysSnapshotsAndRestores(
      boolean isDurable, @TempDir Path root) {
    durable = isDurable;
    IntStream.rangeClosed(1, 3).forEach(id -> errors.put(id, YEAR));
    cluster.start(3);
    assertThat(get(cluster.node(1).propose(HOUR))).isEqualTo(NOW + YEAR);
    get(cluster.node(1).snapshot());
    errors.clear();
    IntStream.rangeClosed(1, 3).forEach(id -> awaitMeasured(id, 0, YEAR));
    assertThat(time(2)).isEqualTo(NOW + YEAR);

    get(cluster.node(cluster.leader() % 3 + 1).resetTime());

    assertThat(get(cluster.node(1).propose(HOUR))).isEqualTo(NOW);
    IntStream.rangeClosed(1, 3).forEach(id -> awaitMeasured(id, 0, 0));
    get(cluster.node(2).readIndex().then(cluster.node(2).snapshot()));
    IntStream.rangeClosed(1, 3).forEach(cluster::kill);
    IntStream.rangeClosed(1, 3).forEach(cluster::restart);
    IntStream.rangeClosed(1, 3).forEach(id -> assertThat(time(id)).isEqualTo(NOW));

    Path backup = root.resolve("backup");
    get(cluster.node(3).backup(backup));
    try (var restored = newCluster()) {
      ClusterFixture.restore(backup, restored.initialMembers(1).directory(1));
      restored.restart(1);
      assertThat(get(restored.node(1).propose(NO_ALARM))).isEqualTo(NOW);
      errors.put(1, 2 * YEAR);
      assertThat(get(restored.node(1).watch(Alarms::fired).filter(all -> all.size() == 2).next()))
          .extracting(line -> Long.valueOf(line.split(" ", -1)[1]))
          .containsExactly(NOW + HOUR, NOW + YEAR + HOUR);
    }
  }
}
