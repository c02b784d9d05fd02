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
import io.raftwire.raft.node.internal.snapshot.SnapshotManager;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A snapshot writer has no timeout, so the log must show one that hangs. */
class SlowSnapshotTest extends ClusterFixture {

  // Names the node's threads, which separates its log lines from those of concurrent tests.
  private static final MemberId THREADS = MemberId.of(0x510e);

  private final Logger logger = (Logger) LoggerFactory.getLogger(SnapshotManager.class);
  private final AtomicInteger warnings = new AtomicInteger();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getThreadName().contains(THREADS.toString())
              && event.getFormattedMessage().contains("a snapshot is still in progress")) {
            warnings.incrementAndGet();
          }
        }
      };

  @BeforeEach
  void attachAppender() {
    appender.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(appender);
  }

  @AfterEach
  void detachAppender() {
    logger.detachAppender(appender);
    logger.setLevel(null);
  }

  @Test
  void aWriterThatHangsIsLoggedEverySixtyElectionTimeouts() {
    AtomicLong hours = new AtomicLong();
    TestEnvironment environment =
        new TestEnvironment(
            THREADS, () -> System.nanoTime() + Duration.ofHours(hours.get()).toNanos());
    cluster.configure(
        (id, builder) ->
            builder
                .environment(environment)
                .electionTimeout(Duration.ofHours(1))
                .snapshotCount(10));
    cluster.start(1);
    CountDownLatch writing = new CountDownLatch(1);
    cluster.stateMachine(1).beforeWrite =
        () -> {
          writing.countDown();
          gate.await();
        };
    increment(1, 10);
    await(() -> writing.getCount() == 0);

    hours.set(59);
    add(1, 1);
    add(1, 1);
    assertThat(warnings).hasValue(0);

    hours.set(60);
    await(() -> warnings.get() > 0);
    add(1, 1);
    add(1, 1);
    assertThat(warnings).hasValue(1);

    hours.set(120);
    await(() -> warnings.get() == 2);
  }
}
