// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.ClientMemory.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ClientMemoryTest {

  /** The data budget. The overhead budget is three times as large. */
  private static final int BUDGET = 1 << 20;

  private final List<String> evicted = new ArrayList<>();
  private long now;
  private ClientMemory memory = new ClientMemory(8 * BUDGET, Long.MAX_VALUE, () -> now);

  private Account connection(String name) {
    now += TimeUnit.MILLISECONDS.toNanos(20);
    return memory.connection(() -> evicted.add(name + " connection"));
  }

  private Account call(Account connection, String name) {
    now += TimeUnit.MILLISECONDS.toNanos(20);
    return connection.call(0, () -> evicted.add(name));
  }

  private Account call(String name) {
    return call(connection(name), name);
  }

  private void watches(int count) {
    Account connection = connection("watcher");
    for (int i = 0; i < count; i++) {
      call(connection, "watch").responding();
    }
  }

  @Test
  void callsWithoutARequestAreEvictedBeforeWatches() {
    watches(50);
    call("slow upload");
    for (int i = 0; i < 20; i++) {
      Account connection = connection("idle");
      for (int j = 0; j < 30; j++) {
        call(connection, "stalled");
      }
    }
    call("root");
    assertThat(evicted).containsOnly("stalled");
  }

  @Test
  void idleConnectionsAreEvictedBeforeWatches() {
    watches(50);
    for (int i = 0; i < 500; i++) {
      connection("idle");
    }
    assertThat(evicted).containsOnly("idle connection");
  }

  @Test
  void aFloodOfNewcomersEvictsItsOwnKind() {
    watches(1);
    now += TimeUnit.SECONDS.toNanos(2);
    for (int i = 0; i < 500; i++) {
      memory.connection(() -> evicted.add("flood"));
    }
    assertThat(evicted).containsOnly("flood");
  }

  @Test
  void theLargestConnectionLosesServedCalls() {
    watches(50);
    connection("root");
    Account greedy = connection("greedy");
    for (int i = 0; i < 1000; i++) {
      call(greedy, "greedy").responding();
    }
    assertThat(evicted).containsOnly("greedy");
  }

  @Test
  void theConnectionLimitEvictsTheLongestIdle() {
    memory = new ClientMemory(8 * BUDGET, 3, () -> now);
    watches(1);
    connection("first");
    connection("second");
    now += TimeUnit.SECONDS.toNanos(2);
    connection("root");
    assertThat(evicted).containsExactly("first connection");
  }

  @Test
  void stalledRequestsYieldToALargerOne() {
    watches(10);
    for (int i = 0; i < 30; i++) {
      call("stalled").hold(60_000);
      now += TimeUnit.MILLISECONDS.toNanos(200);
    }
    now += TimeUnit.SECONDS.toNanos(2);
    call("root").hold(BUDGET / 2);
    assertThat(evicted).containsOnly("stalled");
  }

  @Test
  void uploadsInTransitAreNotEvicted() {
    call("first").hold(BUDGET / 2);
    call("second").hold(BUDGET / 2);
    assertThatThrownBy(() -> call("third").hold(BUDGET / 2)).isInstanceOf(EtcdException.class);
    assertThat(evicted).isEmpty();
  }

  @Test
  void aResponseWaitsForThoseInTransitButNotForStalledOnes() {
    for (int i = 0; i < 4; i++) {
      call("reader").reserve(BUDGET / 2);
    }
    Account late = call("late");
    assertThatThrownBy(() -> late.reserve(BUDGET / 2)).isInstanceOf(EtcdException.class);
    late.reserve(100);
    assertThat(evicted).isEmpty();
    now += TimeUnit.SECONDS.toNanos(2);
    late.reserve(BUDGET / 2);
    assertThat(evicted).containsOnly("reader");
  }

  @Test
  void writingReleasesTheReservation() {
    for (int i = 0; i < 10; i++) {
      Account call = call("reader");
      call.reserve(BUDGET);
      call.responding();
    }
    assertThat(evicted).isEmpty();
  }

  @Test
  void unreadResponsesYieldToANewOne() {
    call("unread").addBuffered(2 * BUDGET);
    call("small").hold(10_000);
    assertThat(evicted).isEmpty();
    call("root").addBuffered(2 * BUDGET);
    assertThat(evicted).contains("unread").doesNotContain("root");
  }

  @Test
  void requestsInProcessAreNotEvicted() {
    Account busy = call("busy");
    busy.hold(BUDGET);
    busy.requestComplete();
    call("small").hold(10_000);
    Account large = call("large");
    assertThatThrownBy(() -> large.hold(BUDGET)).isInstanceOf(EtcdException.class);
    assertThat(evicted).doesNotContain("busy");
    large.release();
    busy.release();
    call("next").hold(BUDGET);
  }

  @Test
  void closedCallsCongestUntilTheyAreReleased() {
    Account connection = connection("client");
    List<Account> closed = new ArrayList<>();
    while (closed.size() * ClientMemory.CALL_BYTES <= BUDGET) {
      assertThat(memory.isCongested()).isFalse();
      Account call = call(connection, "call");
      call.close();
      closed.add(call);
    }
    assertThat(memory.isCongested()).isTrue();
    closed.forEach(Account::release);
    assertThat(memory.isCongested()).isFalse();
  }
}
