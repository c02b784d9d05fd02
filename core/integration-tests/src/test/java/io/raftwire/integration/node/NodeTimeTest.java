// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftwire.integration.testkit.Alarms;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.spi.HostRecorder;
import io.raftwire.testing.MemoryNetwork;
import io.raftwire.testing.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The replicated time, and deadlines. */
@Timeout(180)
class NodeTimeTest {

  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final long NO_ALARM = -1;

  @TempDir Path root;
  private boolean durable;
  private final TestCluster<Long, Long, Alarms> cluster =
      new TestCluster<Long, Long, Alarms>(
              () -> durable ? new Alarms.Durable() : new Alarms(), Codec.LONG, Codec.LONG)
          .freezeTime();

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aDeadlineFiresOnceOnEveryMemberAtTheSameIndexAndNeverEarly() {
    cluster.start(3);
    long deadline = get(cluster.node(2).propose(HOUR)) + HOUR;
    get(cluster.node(3).propose(HOUR));

    cluster.advanceTime(Duration.ofMillis(HOUR - 1));
    assertThat(get(cluster.node(1).propose(NO_ALARM))).isEqualTo(deadline - 1);
    assertThat(fired(1)).isEmpty();
    cluster.advanceTime(Duration.ofMillis(1));

    assertThat(fired(1))
        .hasSize(2)
        .allMatch(line -> line.endsWith(" " + deadline + " " + deadline))
        .isEqualTo(fired(2))
        .isEqualTo(fired(3));
  }

  @Test
  void aMirrorOfTheFeedGetsTheSameStateAlsoFromTheLog() throws Exception {
    RaftNode<Long, Long, Alarms> node = cluster.start(1).node(1);
    CompletableFuture<List<Applied<Long, Long>>> live =
        node.applied().take(15).collectList().toFuture();
    for (int round = 0; round < 3; round++) {
      // Only the first entry of a batch has a timestamp.
      get(node.proposeAll(Flux.just(HOUR, HOUR, NO_ALARM)).then(node.snapshot()));
      cluster.advanceTime(Duration.ofHours(1));
    }
    List<Applied<Long, Long>> feed = get(Mono.fromFuture(live));
    List<String> state = get(node.read(Alarms::lines));

    for (int seen = 0; seen <= feed.size(); seen++) {
      List<Applied<Long, ?>> calls = new ArrayList<>(feed.subList(0, seen));
      long next = seen == 0 ? 1 : feed.get(seen - 1).position() + 1;
      calls.addAll(get(node.applied(next).take(feed.size() - seen).collectList()));
      Alarms mirror = new Alarms();
      for (Applied<Long, ?> call : calls) {
        call.replay(mirror);
      }
      assertThat(mirror.lines()).as("from the log after %d", seen).hasSize(7).isEqualTo(state);
    }
  }

  @Test
  void aReplayFiresTheSameDeadlinesIfTheStateMachineBuffersItsChanges() {
    try (var buffering =
        new TestCluster<Long, Long, Alarms>(Buffering::new, Codec.LONG, Codec.LONG).freezeTime()) {
      buffering.start(1);
      for (int i = 0; i < 10; i++) {
        get(buffering.node(1).propose(HOUR));
        buffering.advanceTime(Duration.ofHours(1));
      }
      List<String> fired = get(buffering.node(1).read(Alarms::fired));
      assertThat(fired).hasSize(10);

      buffering.kill(1);
      buffering.restart(1);
      assertThat(get(buffering.node(1).read(Alarms::fired))).isEqualTo(fired);
    }
  }

  @Test
  void aDeadlineThatIsNeverRemovedIsLogged() {
    Instant stuck = Instant.parse("2001-02-03T04:05:06Z");
    CompletableFuture<String> warning = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains(stuck.toString())) {
              warning.complete(event.getFormattedMessage());
            }
          }
        };
    class Forgetful extends Alarms {
      @Override
      public Optional<Instant> nextDeadline() {
        return Optional.of(stuck);
      }

      @Override
      public void onDeadline(Context context) {}
    }
    Logger logger = (Logger) LoggerFactory.getLogger(Applier.class.getPackageName());
    Level level = logger.getLevel();
    appender.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
    try (var forgetful =
        new TestCluster<Long, Long, Alarms>(Forgetful::new, Codec.LONG, Codec.LONG)) {
      forgetful.start(1);

      assertThat(get(Mono.fromFuture(warning))).contains("onDeadline has been called 100 times");
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(level);
    }
  }

  /** Like a store that sees its changes only after their batch has been written. */
  private static final class Buffering extends Alarms {
    private Optional<Instant> flushed = Optional.empty();

    @Override
    public void flush() {
      flushed = super.nextDeadline();
    }

    @Override
    public Optional<Instant> nextDeadline() {
      return flushed;
    }
  }

  @Test
  void aRetryIsTheSameCommandAlthoughTimeHasPassed() {
    cluster.start(1);
    long time = get(cluster.node(1).propose("a", NO_ALARM));

    cluster.advanceTime(Duration.ofDays(1));

    assertThat(get(cluster.node(1).propose("a", NO_ALARM))).isEqualTo(time);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void deadlinesAndTheTimeSurviveCrashesSnapshotsAndRestores(boolean isDurable) {
    durable = isDurable;
    cluster.start(1);
    for (long hours = 1; hours <= 3; hours++) {
      get(cluster.node(1).propose(hours * HOUR));
    }
    get(cluster.node(1).snapshot());
    cluster.advanceTime(Duration.ofHours(1));
    List<String> first = fired(1);

    cluster.kill(1);
    cluster.advanceTime(Duration.ofHours(1));
    cluster.restart(1);
    cluster.advanceTime(Duration.ZERO);
    assertThat(fired(1)).hasSize(2).startsWith(first.get(0));

    Path backup = root.resolve("backup");
    get(cluster.node(1).backup(backup));
    try (var restored =
        new TestCluster<Long, Long, Alarms>(
            () -> durable ? new Alarms.Durable() : new Alarms(), Codec.LONG, Codec.LONG)) {
      ClusterFixture.restore(backup, restored.initialMembers(1).directory(1));
      restored.restart(1);
      // Its clock is two hours earlier.
      assertThat(get(restored.node(1).propose(NO_ALARM))).isEqualTo(cluster.time().toEpochMilli());
      restored.advanceTime(Duration.ofHours(4));
      assertThat(get(restored.node(1).read(Alarms::fired))).hasSize(3).containsAll(fired(1));
    }
  }

  @Test
  @Tag("long")
  void theTimeGoesOnWhenTheWallClockIsEarlierThanTheLog() {
    RaftNode<Long, Long, Alarms> ahead =
        alone().clock(InstantSource.fixed(Instant.now().plusMillis(HOUR))).build();
    long time = get(ahead.start().then(ahead.found()).then(ahead.propose(100L)));
    get(ahead.stop());

    RaftNode<Long, Long, Alarms> node = alone().build();
    try {
      get(node.start().thenMany(node.watch(Alarms::fired)).any(fired -> !fired.isEmpty()));
      assertThat(get(node.propose(NO_ALARM))).isBetween(time + 100, time + HOUR);
    } finally {
      get(node.kill());
    }
  }

  @Test
  @Tag("long")
  void aSleepingGroupWritesNothingUntilItWakesForItsDeadline() {
    AtomicLong millis = new AtomicLong(HOUR);
    Map<Long, Boolean> asleep = new ConcurrentHashMap<>();
    RaftHost<Long, Long, Alarms> host =
        RaftHost.builder(id(1), group -> new Alarms(), Codec.LONG, Codec.LONG)
            .directory(root)
            .url("http://a:2380")
            .initialMembers("1=http://a:2380")
            .transport(new MemoryNetwork()::multiplex)
            .heartbeatInterval(Duration.ofMillis(20))
            // The sweep of the sleeping groups must not be what wakes this one.
            .electionTimeout(Duration.ofMinutes(1))
            .requestTimeout(Duration.ofMinutes(1))
            .clock(() -> Instant.ofEpochMilli(millis.get()))
            .recorder(
                new HostRecorder() {
                  @Override
                  public void quiescent(long group, boolean now) {
                    asleep.put(group, now);
                  }
                })
            .build();
    try {
      RaftNode<Long, Long, Alarms> node =
          get(host.start().then(host.found()).then(host.createGroup(7)).then(host.startGroup(7)));
      get(node.propose(HOUR));
      var fired = node.watch(Alarms::fired).cache(1);
      long index = get(fired.next().then(node.readIndex()));
      ClusterFixture.await(() -> asleep.getOrDefault(7L, false));

      millis.addAndGet(HOUR);

      assertThat(get(fired.filter(lines -> !lines.isEmpty()).next()))
          .containsExactly(Positions.of(index + 1) + " " + 2 * HOUR + " " + 2 * HOUR);
    } finally {
      get(host.kill());
    }
  }

  private RaftNodeBuilder<Long, Long, Alarms> alone() {
    return RaftNode.builder(id(1), new Alarms(), Codec.LONG, Codec.LONG)
        .directory(root)
        .url("http://a:2380")
        .initialMembers("1=http://a:2380")
        .requestTimeout(Duration.ofMinutes(1))
        .transport(new MemoryNetwork());
  }

  private List<String> fired(int member) {
    return get(cluster.node(member).read(Alarms::fired));
  }
}
