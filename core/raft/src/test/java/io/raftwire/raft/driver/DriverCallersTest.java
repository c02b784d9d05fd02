// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftwire.MemberId;
import io.raftwire.MemoryTransport;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raft.internal.driver.CommandEntry;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;
import reactor.util.retry.Retry;

/** One caller of a driver harms only itself. */
@Timeout(120)
class DriverCallersTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final ByteString MEGABYTE = ByteString.copyFrom(new byte[1 << 20]);

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();
  private final MemoryStorage storage = new MemoryStorage();
  private final AtomicBoolean released = new AtomicBoolean();

  @AfterEach
  void release() {
    released.set(true);
  }

  private void block() {
    while (!released.get()) {
      // BlockHound would end a wait, a yield or a spin hint with an error.
    }
  }

  /** Returns a sole voter on its own threads. */
  private RaftDriver leader() {
    RaftDriver raft = RaftDriver.builder(MemberId.of(1), storage).build();
    raft.run(
            new MemoryTransport(),
            Mono.when(raft.saveWith(storage::save), raft.applyBlocking(work -> {})))
        .subscribe();
    raft.bootstrap(List.of(MemberId.of(1))).then(raft.campaign()).then(raft.readIndex()).block();
    return raft;
  }

  private static Mono<?> propose(Member member, ByteString data) {
    return member.commands == null ? member.raft.propose(data) : member.commands.propose(data);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void waitingCommandsHaveABoundAndCancelledOnesLeaveIt(boolean usesCommands) {
    cluster.usesCommands = usesCommands;
    Member alone = cluster.get(1);
    alone.decoder = bytes -> "";
    alone.start();
    List<CompletableFuture<?>> results = new ArrayList<>();
    for (int i = 0; i < 193; i++) {
      results.add(propose(alone, MEGABYTE).toFuture());
    }

    assertThat(results.get(0)).isNotDone();
    assertThatThrownBy(() -> results.get(192).getNow(null))
        .cause()
        .hasMessageContaining("reached their limit")
        .isInstanceOfSatisfying(
            CommandFailedException.class,
            failure -> assertThat(failure.isIndeterminate()).isFalse());
    results.forEach(result -> result.cancel(false));
    cluster.pass(100);
    assertThat(List.of(propose(alone, MEGABYTE).toFuture(), propose(alone, MEGABYTE).toFuture()))
        .noneMatch(CompletableFuture::isDone);
  }

  @Test
  void aPlainEntryIsNoViewOfItsMessage() {
    byte[] shared = new byte[200];
    Member member = cluster.elect(1);
    Entry.Builder view = Entry.newBuilder().setData(UnsafeByteOperations.unsafeWrap(shared, 0, 10));
    member
        .raft
        .process(
            Message.newBuilder()
                .setType(MessageType.MsgProp)
                .setFrom(2)
                .setTo(1)
                .addEntries(view)
                .build())
        .block();
    ByteString kept = member.applied.get(member.applied.size() - 1).commands().get(0).getData();
    shared[0] = 1;
    assertThat(kept.byteAt(0)).isZero();
  }

  @Test
  void aCommandIsNoViewOfItsEntry() {
    byte[] shared =
        CommandEntry.encode(new CommandEntry.Header(2, 1, 1, 1), List.of(DATA, DATA)).toByteArray();
    Entry entry =
        Entry.newBuilder().setTerm(2).setData(UnsafeByteOperations.unsafeWrap(shared)).build();
    List<ByteString> kept = CommandEntry.commands(entry);
    Arrays.fill(shared, (byte) 0);
    assertThat(kept).containsExactly(DATA, DATA);
  }

  /** With a search for each, the cancellations would take many minutes. */
  @Test
  @Tag("long")
  void manyWaitingQueriesAreCancelled() throws InterruptedException {
    RaftDriver raft = leader();
    Semaphore entered = new Semaphore(0);
    Semaphore applyStage = new Semaphore(0);
    raft.query(
            () -> {
              entered.release();
              applyStage.acquire();
              return 0;
            })
        .subscribe();
    entered.acquire();
    AtomicInteger run = new AtomicInteger();
    List<Disposable> queries = new ArrayList<>();
    for (int i = 0; i < 200_000; i++) {
      queries.add(raft.query(run::incrementAndGet).subscribe());
    }
    raft.readIndex().block();

    Collections.reverse(queries);
    queries.forEach(Disposable::dispose);
    raft.status().block(PATIENCE);
    applyStage.release();
    assertThat(raft.query(run::get).block()).isZero();
    raft.close().block();
  }

  @Test
  @Tag("long")
  void aSubscriberThatBlocksIsLoggedAndTheOthersGetTheirResults() {
    RaftDriver raft = leader();
    raft.readIndex().subscribe(index -> block());
    raft.statuses().skip(1).subscribe(status -> block());
    raft.members().subscribe(null, error -> block());

    assertThat(raft.readIndex().then(raft.query(() -> 1)).block(PATIENCE)).isOne();
    await()
        .atMost(PATIENCE)
        .until(
            () -> log.warnings.toString().contains("a subscriber has blocked raftwire-results-1"));
    var last = raft.statuses().last().toFuture();
    raft.close().block(PATIENCE);
    assertThat(last.join().condition()).isEqualTo(Condition.STOPPED);
  }

  @Test
  @Tag("long")
  void aSubscriberThatSpinsAtAnErrorIsLoggedAndLaterRequestsAreRefused() {
    RaftDriver raft = leader();
    Retry untilReleased = Retry.indefinitely().filter(error -> !released.get());
    raft.members().retryWhen(untilReleased).onErrorComplete().subscribe();
    raft.close().block(PATIENCE);

    assertThatThrownBy(() -> raft.propose(DATA).block(PATIENCE))
        .isInstanceOf(DriverStoppedException.class);
    await()
        .atMost(PATIENCE)
        .until(() -> log.warnings.toString().contains("a subscriber has blocked"));
  }

  @Test
  @Tag("long")
  void aSubscriberOfTheMessagesDoesNotHoldUpTheClose() {
    RaftDriver raft = leader();
    raft.messages().doOnComplete(this::block).subscribe();
    raft.messages().repeat(() -> !released.get()).subscribe();
    StepVerifier.create(raft.close()).expectComplete().verify(PATIENCE);
  }

  @Test
  void aSubscriberOfTheCloseDelaysNoOther() {
    RaftDriver raft = leader();
    Mono<Void> closes =
        Mono.when(raft.close().doOnTerminate(this::block), raft.stop().doOnTerminate(this::block));
    closes.subscribe();
    StepVerifier.create(raft.close()).expectComplete().verify(PATIENCE);
  }
}
