// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.json.Json;
import io.raftwire.json.Since;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.driver.Command;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.testing.MemoryNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Checks what core/docs/json.md says about {@link Since} in a composed service. */
@Tag("long")
class SinceInComposedServiceTest {

  record OldAdd(long amount) {}

  record NewAdd(long amount, @Since(2) @Nullable String note) {}

  private static final Codec<OldAdd> OLD = Json.command(OldAdd.class);
  private static final Codec<NewAdd> NEW = Json.command(NewAdd.class);
  private static final Commands.Decoder<Long> OLD_RELEASE = bytes -> OLD.decode(bytes).amount();
  private static final Commands.Decoder<Long> NEW_RELEASE = bytes -> NEW.decode(bytes).amount();
  private static final Map<MemberId, PeerUrls> FOUNDERS =
      PeerUrls.parseMembers("1=http://a:1,2=http://b:1,3=http://c:1");

  private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
  private final MemoryNetwork network = new MemoryNetwork();

  @Test
  void anOlderMemberStopsApplyingAtAUsedFieldAndContinuesAfterItsUpgrade() throws IOException {
    Member one = new Member(1, new MemoryStorage(), OLD_RELEASE);
    Member two = new Member(2, new MemoryStorage(), OLD_RELEASE);
    Member canary = new Member(3, new MemoryStorage(), NEW_RELEASE);
    assertThat(settle(one.raft.found(FOUNDERS))).isCompleted();

    assertThat(canary.add(new NewAdd(1, null))).isCompletedWithValue(1L);
    assertThat(List.of(one, two)).allMatch(old -> old.sum == 1 && old.raft.isReady());

    assertThat(canary.add(new NewAdd(10, "new"))).isCompletedWithValue(11L);
    assertThat(canary.add(new NewAdd(100, null))).isCompletedWithValue(111L);
    for (Member old : List.of(one, two)) {
      assertThat(old.running).isNotDone();
      assertThat(old.sum).isOne();
      assertThat(settle(old.raft.statuses().next().map(DriverStatus::condition)))
          .isCompletedWithValue(Condition.UPGRADE_REQUIRED);
    }

    assertThat(settle(one.raft.stop().then(one.transport.stop()))).isCompleted();
    Member upgraded = new Member(1, one.storage, NEW_RELEASE);
    assertThat(upgraded.add(new NewAdd(1000, "new"))).isCompletedWithValue(1111L);
    assertThat(upgraded.raft.isReady()).isTrue();
  }

  private <T> CompletableFuture<T> settle(Mono<T> request) {
    CompletableFuture<T> result = request.toFuture();
    time.advanceTimeBy(Duration.ofSeconds(10));
    return result;
  }

  private final class Member {
    final MemoryStorage storage;
    final RaftTransport transport;
    final RaftDriver raft;
    final Commands<Long, Long> commands;
    final CompletableFuture<Void> running;
    long sum;

    Member(long number, MemoryStorage storage, Commands.Decoder<Long> decoder) {
      MemberId id = MemberId.of(number);
      this.storage = storage;
      transport = network.transport(id, requireNonNull(FOUNDERS.get(id)));
      raft = RaftDriver.builder(id, storage).scheduler(time).build();
      commands = Commands.create(raft, decoder);
      Mono<Void> stages =
          Mono.when(
              raft.bind(transport).send(raft.messages()),
              raft.saveWith(storage::save),
              raft.applyBlocking(this::apply));
      running = transport.start().then(stages).toFuture();
    }

    private void apply(Committed work) {
      for (Command<Long, Long> command : commands.in(work)) {
        sum += command.value();
        command.complete(sum);
      }
    }

    CompletableFuture<Long> add(NewAdd command) throws IOException {
      ByteString bytes = NEW.encode(command);
      return settle(commands.propose(bytes));
    }
  }
}
