// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBuf;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.internal.snapshot.SnapshotReplicator;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** A group takes many times maxLogBytes of commands while its new replica receives a snapshot. */
@Tag("long")
class SnapshotRetentionTest extends HostFixture {

  private static final int COMMANDS = 200;

  private final List<Long> transfers = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(SnapshotReplicator.class);

  @BeforeEach
  void recordWarnings() {
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            warnings.add(event.getFormattedMessage());
          }
        };
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.WARN);
  }

  @AfterEach
  void restoreLogger() {
    logger.detachAndStopAllAppenders();
    logger.setLevel(null);
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DURABLE"})
  void oneSnapshotSuffices(Sum.Kind kind) {
    machines = group -> Sum.of(kind);

    addReplicaUnderLoad(/* breaks= */ false, 64 << 20);

    assertThat(transfers).hasSize(1);
    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"MEMORY", "DURABLE"})
  void aBrokenTransferIsRepeatedWithTheSameSnapshot(Sum.Kind kind) {
    machines = group -> Sum.of(kind);

    addReplicaUnderLoad(/* breaks= */ true, 64 << 20);

    assertThat(transfers).hasSize(2).containsOnly(transfers.get(0));
    assertThat(warnings).isEmpty();
  }

  @Test
  void aWarningNamesTheCauseOfASecondSnapshot() {
    // The log's index has a share of this memory.
    addReplicaUnderLoad(/* breaks= */ false, 8192);

    assertThat(transfers).hasSize(2).doesNotHaveDuplicates();
    assertThat(warnings).singleElement().asString().contains("another snapshot", "memoryBytes");
  }

  @Test
  void theSnapshotOfABrokenTransferIsDeletedWhenItsRecipientIsRemoved() {
    snapshots =
        receiver ->
            (host, snapshot, body) -> {
              if (snapshot.group() != 0) {
                return receiver.receive(host, snapshot, body);
              }
              transfers.add(snapshot.message().getSnapshot().getMetadata().getIndex());
              return body.doOnNext(ByteBuf::release)
                  .then(Mono.error(new IllegalStateException("the connection broke")));
            };
    settings = builder -> builder.snapshotCatchUpEntries(0);
    start(1, 2, 3);
    create(1, 1);
    add(1, 0, 1);
    get(node(1, 0).snapshot());
    host(1).admin().addReplica(0, id(2)).onErrorComplete().subscribe();
    ClusterFixture.await(() -> !transfers.isEmpty());
    SnapshotInfo unfinished = get(node(1, 0).snapshot());
    add(1, 0, 1);
    get(node(1, 0).snapshot());
    int attempts = transfers.size();
    ClusterFixture.await(() -> transfers.size() > attempts);
    assertThat(transfers).containsOnly(unfinished.index());
    // No transfer is running at the removal, since its end would delete the snapshot too.
    host(2).kill().block();

    get(host(1).admin().removeReplica(0, id(2)));

    ClusterFixture.await(() -> Files.notExists(unfinished.path()));
  }

  private void addReplicaUnderLoad(boolean breaks, long memoryBytes) {
    Sinks.Empty<Void> written = Sinks.empty();
    snapshots =
        receiver ->
            (host, snapshot, body) -> {
              if (snapshot.group() != 0) {
                return receiver.receive(host, snapshot, body);
              }
              transfers.add(snapshot.message().getSnapshot().getMetadata().getIndex());
              return breaks && transfers.size() == 1
                  ? body.doOnNext(ByteBuf::release)
                      .then(written.asMono())
                      .then(Mono.error(new IllegalStateException("the connection broke")))
                  : written.asMono().then(Mono.defer(() -> receiver.receive(host, snapshot, body)));
            };
    settings =
        builder -> builder.maxLogBytes(16 << 10).snapshotCatchUpEntries(0).memoryBytes(memoryBytes);
    padding = 500;
    start(1, 2, 3);
    create(1, 1);
    add(1, 0, 1);
    get(node(1, 0).snapshot());

    CompletableFuture<Void> added = host(1).admin().addReplica(0, id(2)).toFuture();
    ClusterFixture.await(() -> !transfers.isEmpty());
    for (int i = 0; i < COMMANDS; i++) {
      add(1, 0, 1);
    }
    get(node(1, 0).snapshot());
    written.tryEmitEmpty();

    added.join();
    assertThat(read(2, 0)).isEqualTo(1 + COMMANDS);
  }
}
