// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.assertFails;
import static io.raftwire.integration.testkit.ClusterFixture.await;
import static io.raftwire.integration.testkit.ClusterFixture.get;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.host.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.HostRecorder;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a host records and reports when a group stops, or fails to start. */
class RaftHostGroupStopTest extends HostFixture {

  private final List<String> recorded = new CopyOnWriteArrayList<>();

  @BeforeEach
  void startAGroup() {
    HostRecorder recorder =
        new HostRecorder() {
          @Override
          public void groupFailed(long group) {
            recorded.add("failed " + group);
          }

          @Override
          public void groupStopped(long group) {
            recorded.add("stopped " + group);
          }
        };
    settings = builder -> builder.threads(1).recorder(recorder);
    start(1);
    create(1, 1);
  }

  @Test
  void aGroupMayBeStoppedAndStartedAnyNumberOfTimesWithoutFailing() {
    for (int i = 0; i < 20; i++) {
      get(host(1).stopGroup(0));
      get(host(1).startGroup(0));
    }

    assertThat(recorded).hasSize(20).containsOnly("stopped 0");
  }

  @Test
  void anErrorOfTheStateMachineIsRecordedAsAFailure() {
    RaftNode<Long, Long, Sum> node = node(1, 0);
    sum(1, 0).beforeApply = RaftHostGroupStopTest::fault;

    assertFails(node.propose(1L));
    assertFails(node.onTermination());

    assertThat(recorded).containsExactly("failed 0", "stopped 0");
  }

  @Test
  void aGroupWhoseFactoryFailsIsLoggedAndCountsAsFailedAndStopped() {
    get(host(1).stop());
    recorded.clear();
    machines = group -> fault();
    Logger logger = (Logger) LoggerFactory.getLogger(RaftHost.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    Level level = logger.getLevel();
    logger.setLevel(Level.ERROR);
    try {
      start(1);
    } finally {
      logger.setLevel(level);
      logger.detachAppender(lines);
    }

    // The appender holds its own lock while it adds a line.
    synchronized (lines) {
      assertThat(lines.list).anyMatch(line -> line.getFormattedMessage().contains("stays stopped"));
    }
    assertThat(recorded).startsWith("failed 0", "stopped 0");
    awaitHealth(1, 0, GroupHealth.STOPPED);
  }

  @Test
  void aStartThatMeetsTheEndOfTheHostIsRecordedAsAStop() {
    get(host(1).stopGroup(0));
    recorded.clear();
    machines =
        group -> {
          host(1).kill().subscribe();
          return new Sum();
        };

    get(host(1).startGroup(0).onErrorComplete().then());

    await(() -> !recorded.isEmpty());
    assertThat(recorded).containsExactly("stopped 0");
  }

  private static Sum fault() {
    throw new IllegalStateException("injected");
  }
}
