// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftwireException;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.internal.file.DurableFiles;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.RaftNodeBuilder;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.spi.ForeignCluster;
import io.raftwire.raft.node.spi.ForeignNode;
import io.raftwire.raft.node.spi.NodeRecorder;
import io.raftwire.raft.node.spi.ProposalFormat;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Faults between a node's threads, and unusual settings. */
class NodeEdgeCasesTest {

  private static final Duration TIMEOUT = ClusterFixture.WAIT;

  private static class Total implements StateMachine<Long, Long> {
    long value;

    @Override
    public Long apply(Long command, Context context) {
      value += command;
      return value;
    }

    @Override
    public SnapshotWriter snapshot() {
      String captured = Long.toString(value);
      return target -> Files.writeString(target, captured);
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      value = Long.parseLong(Files.readString(snapshot));
    }
  }

  private static final class NativeStore extends Total implements DurableStateMachine<Long, Long> {
    @Override
    public long open(Path directory) {
      throw new UnsatisfiedLinkError("no store in java.library.path");
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}
  }

  private final TestCluster<Long, Long, Total> cluster =
      new TestCluster<>(Total::new, Codec.LONG, Codec.LONG);

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aLinkageErrorFailsTheStart() {
    try (TestCluster<Long, Long, Total> broken =
        new TestCluster<>(NativeStore::new, Codec.LONG, Codec.LONG)) {
      assertThatThrownBy(() -> broken.start(1))
          .isInstanceOf(RaftwireException.class)
          .hasRootCauseInstanceOf(UnsatisfiedLinkError.class);
    }
  }

  @Test
  void aNegativeRetainedIndexKeepsTheSnapshot() {
    cluster.start(1);
    var first = foreignNode();
    try {
      first.start().then(first.propose(5L)).then(first.snapshot()).block(TIMEOUT);
    } finally {
      first.stop().block(TIMEOUT);
    }
    var second = foreignNode();
    try {
      assertThat(second.start().then(second.read(total -> total.value)).block(TIMEOUT))
          .isEqualTo(5);
    } finally {
      second.stop().block(TIMEOUT);
    }
  }

  /** Builds member 1 of a cluster whose entries have the proposal id after the command. */
  private ForeignNode<Long, Long, Total> foreignNode() {
    ProposalFormat proposals =
        new ProposalFormat() {
          @Override
          public ByteString entry(long id, ByteString command) {
            return command.concat(ByteString.copyFrom(ByteBuffer.allocate(8).putLong(0, id)));
          }

          @Override
          public long id(ByteString entry) {
            return entry.substring(8).asReadOnlyByteBuffer().getLong();
          }
        };
    List<RaftNodeBuilder<Long, Long, Total>> builders = new ArrayList<>();
    cluster.create(1, builders::add);
    return builders
        .get(0)
        .directory(cluster.directory(1).resolveSibling("foreign"))
        .build(
            new ForeignCluster(
                ClusterId.of(7),
                proposals,
                NativeMemberFormat.INSTANCE,
                Map.of(),
                0,
                () -> -1,
                null));
  }

  @Test
  void aWipedFounderFoundsAnotherCluster() throws IOException {
    ClusterId first = cluster.start(1).transport(1).clusterId();
    cluster.restart(1);
    assertThat(cluster.transport(1).clusterId()).isEqualTo(first);
    cluster.stop(1);
    DurableFiles.deleteRecursively(cluster.directory(1));
    cluster.restart(1);
    assertThat(cluster.transport(1).clusterId()).isNotEqualTo(first);
  }

  @Test
  void theStatusIsCurrentWhenATransferCompletes() {
    NodeRecorder slowBurst =
        new NodeRecorder() {
          @Override
          public void pending(int proposals) {
            LockSupport.parkNanos(5_000_000);
          }
        };
    // With a short election timeout, a pause after the transfer would change the status again.
    cluster
        .configure(
            (id, builder) -> builder.recorder(slowBurst).electionTimeout(Duration.ofHours(1)))
        .start(1);
    MemberId other = MemberId.of(cluster.join());
    // A member with an unapplied configuration change ignores the transfer.
    cluster.node(2).propose(1L).block(TIMEOUT);
    RaftNode<Long, Long, Total> node = cluster.node(1);
    StepVerifier.create(
            node.membership()
                .transferLeadership(other)
                .then(Mono.fromSupplier(() -> node.status().leader())))
        .expectNext(Optional.of(other))
        .expectComplete()
        .verify(TIMEOUT);
  }

  @Test
  void undeliveredResultsCountTowardsTheMemoryBudget() throws InterruptedException {
    cluster.configure((id, builder) -> builder.memoryBytes(4096)).start(1);
    RaftNode<Long, Long, Total> node = cluster.node(1);
    CountDownLatch blocked = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    node.readIndex()
        .flatMap(
            index ->
                Mono.fromCallable(
                    () -> {
                      blocked.countDown();
                      released.await();
                      return index;
                    }))
        .subscribe();
    try {
      blocked.await();
      // The budget admits two requests.
      for (int i = 0; i < 2; i++) {
        CountDownLatch ran = new CountDownLatch(1);
        node.read(
                total -> {
                  ran.countDown();
                  return total.value;
                })
            .subscribe();
        ran.await();
      }
      StepVerifier.create(node.readIndex())
          .expectErrorMatches(
              e ->
                  e instanceof RequestException failure
                      && failure.reason() == RequestException.Reason.OVERLOADED)
          .verify(TIMEOUT);
    } finally {
      released.countDown();
    }
  }
}
