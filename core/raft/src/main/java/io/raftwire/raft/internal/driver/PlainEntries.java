// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import com.google.protobuf.ByteString;
import io.raftwire.internal.Wakeups;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The proposals of {@link RaftDriver#propose}, each of which is one entry. */
final class PlainEntries implements EntryQueue {

  private static final long NO_TIMEOUT = Long.MAX_VALUE / 2;

  private final long maxBatchBytes;
  private final WaitingCommands<Void> waiting;

  PlainEntries(RaftConfig config, DriverThreads threads, BoundTransport transport) {
    maxBatchBytes = config.maxAppendBytes();
    waiting = new WaitingCommands<>(threads, transport, 0, NO_TIMEOUT);
  }

  /** From any thread. */
  Mono<Void> propose(ByteString data) {
    return waiting.propose(data, () -> {});
  }

  // The entries of a batch share one append and its response.
  @Override
  public boolean admit(RawNode node, HardState state, long maxCommands) {
    List<CommandCall<Void>> batch =
        waiting.next(Long.MAX_VALUE, maxBatchBytes, LogSize.ENTRY_OVERHEAD);
    if (batch.isEmpty()
        || node.propose(batch.stream().map(call -> call.command).toList()).isDropped()) {
      return false;
    }
    waiting.remove(batch);
    Wakeups.batch(() -> batch.forEach(call -> call.settle(MonoSink::success)));
    return true;
  }

  @Override
  public int count(Entry entry) {
    return 1;
  }

  // On a follower, the data is a view of the whole append, which the state would keep on the heap.
  @Override
  public Entry prepare(Entry entry) {
    ByteString data = entry.getData();
    return data.size() > maxBatchBytes
        ? entry
        : entry.toBuilder().setData(ByteString.copyFrom(data.asReadOnlyByteBuffer())).build();
  }

  @Override
  public void tick(boolean ready) {
    waiting.tick();
  }

  @Override
  public void fail(Throwable cause) {
    waiting.fail(() -> cause);
  }
}
