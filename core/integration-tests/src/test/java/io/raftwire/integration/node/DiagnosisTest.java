// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftwire.MemberId;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.TestEnvironment;
import io.raftwire.raft.node.internal.runtime.LogWriter;
import io.raftwire.raft.node.internal.runtime.RunningClock;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.LoggerFactory;

/** The log distinguishes a pause of the process from a slow disk. */
@Execution(ExecutionMode.SAME_THREAD)
class DiagnosisTest extends ClusterFixture {

  // Names the node's threads, which separates its log lines from those of concurrent tests.
  private static final MemberId THREADS = MemberId.of(0xd1a6);

  private final AtomicLong clock = new AtomicLong();
  private final AtomicBoolean pausesLogThread = new AtomicBoolean();
  private final TestEnvironment environment = new TestEnvironment(THREADS, this::now);
  private final List<Logger> loggers =
      Stream.of(RunningClock.class, LogWriter.class)
          .map(type -> (Logger) LoggerFactory.getLogger(type))
          .toList();
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getThreadName().contains(THREADS.toString())) {
            lines.add(event.getFormattedMessage());
          }
        }
      };

  @BeforeEach
  void start() {
    appender.start();
    for (Logger logger : loggers) {
      logger.setLevel(Level.WARN);
      logger.addAppender(appender);
    }
    cluster.configure(
        (id, builder) ->
            builder
                .environment(environment)
                .electionTimeout(Duration.ofHours(1))
                .requestTimeout(Duration.ofDays(1)));
    cluster.start(1);
  }

  @AfterEach
  void detachAppender() {
    for (Logger logger : loggers) {
      logger.detachAppender(appender);
      logger.setLevel(null);
    }
  }

  private long now() {
    boolean pause =
        pausesLogThread.get() && Thread.currentThread().getName().startsWith("raftwire-log");
    return clock.addAndGet(pause ? Duration.ofSeconds(3).toNanos() : 0);
  }

  @Test
  void aPauseDuringAnFsyncIsNoSlowDisk() {
    pausesLogThread.set(true);
    add(1, 1);
    assertThat(lines).isNotEmpty().allMatch(line -> line.contains("the process was paused"));
  }

  @Test
  void aPauseWhileAWriteIsPendingIsNoStall() {
    get(environment.hang(Environment.Pool.LOG, gate));
    CompletableFuture<Long> write = node(1).propose(1L).toFuture();
    // The second call runs after the burst in which the entry was queued for the log.
    get(node(1).log().progress().repeat(1).then());
    // A tick reports each pause, so a whole tick has run once the second one is reported.
    for (int pauses = 1; pauses <= 2; pauses++) {
      int expected = pauses;
      clock.addAndGet(Duration.ofHours(5).toNanos());
      await(() -> lines.size() >= expected);
    }
    assertThat(lines).allMatch(line -> line.contains("paused for about 18000000 ms"));
    assertThat(count(1, NodeRecorder.Event.STALLED)).isZero();
    gate.countDown();
    assertThat(write.join()).isEqualTo(1);
  }
}
