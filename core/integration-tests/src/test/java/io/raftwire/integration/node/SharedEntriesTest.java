// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.admin.Inspection;
import io.raftwire.raft.admin.RaftFiles;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.spi.NodeRecorder.Event;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Concurrent commands share a log entry, and each keeps a position of its own. */
class SharedEntriesTest extends ClusterFixture {

  private RaftNode<Long, Long, Sum> node;

  /** Starts member 1 without founding its cluster, so that its commands wait for each other. */
  private void startWithoutLeader() {
    node = cluster.initialMembers(1).create(1, builder -> {});
    get(node.start());
  }

  private List<CompletableFuture<Long>> proposeTogether(long... numbers) {
    List<CompletableFuture<Long>> results =
        LongStream.of(numbers).mapToObj(number -> node.propose(number).toFuture()).toList();
    node.found().onErrorComplete().subscribe();
    return results;
  }

  private void restart() {
    cluster.restart(1);
    node = node(1);
    get(node.readIndex());
  }

  private List<Long> commandsFrom(long position, int count) {
    return get(
        node.applied(position).map(each -> each.command().orElseThrow()).take(count).collectList());
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 1", "1000, 1", "1001, 2", "6998, 7", "7000, 7"})
  void aPositionNamesItsEntry(long position, long index) {
    assertThat(Positions.entryIndex(position)).isEqualTo(index);
    assertThat(Positions.of(index)).isEqualTo(index * 1000);
  }

  @ParameterizedTest
  @CsvSource({"-1", "9223372036854776"})
  void anIndexWithoutPositionsIsRefused(long index) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Positions.of(index))
        .withMessageContaining(Long.toUnsignedString(index));
  }

  @Test
  void theLastCommandHasThePositionOfTheEntry() throws IOException {
    startWithoutLeader();
    var applied = node.applied().map(Applied::position).take(3).collectList().toFuture();

    List<CompletableFuture<Long>> results = proposeTogether(1, 10, 100);

    assertThat(results).map(CompletableFuture::join).containsExactly(1L, 11L, 111L);
    long last = cluster.stateMachine(1).position;
    assertThat(last % Positions.PER_ENTRY).isZero();
    assertThat(applied.join()).containsExactly(last - 2, last - 1, last);
    cluster.stop(1);
    List<Inspection.Item> items = new ArrayList<>();
    long index = Positions.entryIndex(last);
    RaftFiles.dump(cluster.directory(1), Set.of(), index, index, items::add);
    assertThat(items)
        .map(item -> item.detail().split(",", -1)[0])
        .containsExactly("position " + (last - 2), "position " + (last - 1), "position " + last);
  }

  @Test
  void aSubscriberResumesWithinAnEntryAndGetsOnlyWhatTookEffect() {
    startWithoutLeader();
    node.propose("a", 1L).subscribe();
    node.propose("a", 1L).subscribe();
    proposeTogether(Sum.REJECTED, 10, 100, Sum.REJECTED).get(2).join();
    long last = cluster.stateMachine(1).position + 1;
    add(1, 1000);

    for (int start = 0; start < 2; start++) {
      assertThat(commandsFrom(1, 4)).containsExactly(1L, 10L, 100L, 1000L);
      assertThat(commandsFrom(last - 4, 3)).containsExactly(10L, 100L, 1000L);
      assertThat(commandsFrom(last - 1, 2)).containsExactly(100L, 1000L);
      assertThat(commandsFrom(last, 1)).containsExactly(1000L);
      restart();
    }
  }

  @Test
  void aStoreThatHasAPartOfAnEntryGetsTheRestOnce() {
    kind = Sum.Kind.DURABLE;
    startWithoutLeader();
    Sum.Durable store = (Sum.Durable) cluster.stateMachine(1);
    store.beforeApply =
        () -> {
          if (store.value == 11) {
            store.sync();
            throw new IOException("a crash");
          }
        };
    proposeTogether(1, 10, 100, 1000);
    assertFails(node.onTermination()).hasRootCauseMessage("a crash");
    long stored = store.position;
    assertThat(Positions.of(Positions.entryIndex(stored))).isEqualTo(stored + 2);

    restart();

    assertThat(read(1)).isEqualTo(1111);
    assertThat(cluster.stateMachine(1).applyCalls).isEqualTo(2);
    assertThat(commandsFrom(stored + 1, 2)).containsExactly(100L, 1000L);
    assertFails(node.applied(stored).next()).isInstanceOf(CompactedException.class);
  }

  @Test
  void anOperatorSkipsOneCommandOfAnEntry() throws IOException {
    startWithoutLeader();
    proposeTogether(1, Long.MAX_VALUE, 100);
    var failure = assertFails(node.onTermination());
    long position = cluster.stateMachine(1).position + 1;
    failure.hasMessageEndingWith("--position " + position + "\"");
    cluster.kill(1);

    RaftFiles.skipCommand(cluster.directory(1), 0, position);
    restart();

    assertThat(read(1)).isEqualTo(101);
  }

  // After 16 cheap commands, the node reads the clock only at every 16th one, or after a tick.
  @Test
  void aResultDoesNotWaitForSlowCommandsThatFollowCheapOnes() {
    startWithoutLeader();
    Sum sum = cluster.stateMachine(1);
    CompletableFuture<Long> published = new CompletableFuture<>();
    sum.beforeApply =
        () -> {
          if (sum.value == 31) {
            gate.await();
          } else if (sum.value > 16) {
            published.copy().completeOnTimeout(0L, 500, TimeUnit.MILLISECONDS).get();
          }
        };

    long[] ones = LongStream.generate(() -> 1).limit(32).toArray();
    proposeTogether(ones).get(16).thenAccept(published::complete);

    assertThat(published).succeedsWithin(WAIT).isEqualTo(17L);
  }

  @Test
  void aResultDoesNotWaitForTheLaterCommandsOfASlowEntry() {
    startWithoutLeader();
    Sum sum = cluster.stateMachine(1);
    sum.beforeApply =
        () -> {
          if (sum.value > 0) {
            gate.await();
          }
          // The node publishes results after 10 ms.
          long end = System.nanoTime() + Duration.ofMillis(20).toNanos();
          while (System.nanoTime() - end < 0) {
            LockSupport.parkNanos(end - System.nanoTime());
          }
        };

    List<CompletableFuture<Long>> results = proposeTogether(1, 10);

    assertThat(get(Mono.fromFuture(results.get(0)))).isEqualTo(1);
    long index = Positions.entryIndex(sum.position);
    assertThat(node.status().appliedIndex()).isEqualTo(index - 1);
    assertThat(node.status().commitIndex()).isEqualTo(index);
    gate.countDown();
    assertThat(get(node.awaitApplied(index).then(Mono.fromSupplier(sum::value)))).isEqualTo(11);
  }

  @Test
  void eachCommandCountsTowardsASnapshot() {
    cluster.configure((id, builder) -> builder.snapshotCount(40));
    startWithoutLeader();

    List<CompletableFuture<Long>> results =
        proposeTogether(LongStream.generate(() -> 1).limit(40).toArray());
    get(Flux.fromIterable(results).map(Mono::fromFuture).flatMap(Function.identity()).then());

    await(() -> count(1, Event.SNAPSHOT_TAKEN) > 0);
    long first = get(node.log().read(1, 1)).getFirst().getIndex();
    assertThat(node.status().appliedIndex()).isLessThan(first + 9);
  }
}
