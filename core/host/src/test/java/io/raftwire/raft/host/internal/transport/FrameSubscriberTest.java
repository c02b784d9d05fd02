// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.UnknownFieldSet;
import io.raftwire.MemberId;
import io.raftwire.multiplex.GroupMessage;
import io.raftwire.multiplex.MultiplexTransport.Frame;
import io.raftwire.raftpb.Message;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** The memory of the frames that wait for a Raft worker. */
class FrameSubscriberTest {

  private static final MemberId HOST = MemberId.of(2);
  private static final Message EMPTY = Message.getDefaultInstance();

  // Group 0 has a stalled worker, and group 1 has one that runs its tasks at once.
  private final Queue<Runnable> stalled = new ArrayDeque<>();
  private final List<Long> delivered = new ArrayList<>();
  private final FrameSubscriber subscriber =
      new FrameSubscriber(
          List.of(stalled::add, Runnable::run),
          group -> (int) group,
          100_000,
          (host, message) -> delivered.add(message.group()),
          cause -> {});

  @Test
  void unknownFieldsCountWithTheirParsedSize() {
    UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
    for (int number = 100; number < 1100; number++) {
      fields.mergeVarintField(number, 0);
    }
    // This has 3 kB on the wire, and over 100 kB on the heap.
    Message message = Message.newBuilder().setUnknownFields(fields.build()).build();
    AtomicInteger taken = new AtomicInteger();

    Flux.range(0, 10)
        .doOnNext(each -> taken.incrementAndGet())
        .map(each -> new Frame(HOST, List.of(new GroupMessage(0, 1, message))))
        .subscribe(subscriber);

    assertThat(taken).hasValue(1);
    while (!stalled.isEmpty()) {
      stalled.remove().run();
    }
    assertThat(delivered).hasSize(10);
  }

  @Test
  void aStalledWorkerDoesNotRetainTheMessagesOfAnother() {
    WeakReference<GroupMessage> other = receiveForBothWorkers();

    System.gc();

    assertThat(other.get()).isNull();
    stalled.remove().run();
    assertThat(delivered).containsExactly(1L, 0L);
  }

  private WeakReference<GroupMessage> receiveForBothWorkers() {
    GroupMessage other = new GroupMessage(1, 1, EMPTY);
    Flux.just(new Frame(HOST, List.of(new GroupMessage(0, 1, EMPTY), other))).subscribe(subscriber);
    return new WeakReference<>(other);
  }
}
