// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.ReadState;
import io.raftwire.raft.driver.RequestDroppedException.Reason;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.MonoSink;

/** The reads that wait for their index, and then for it to be applied. Not thread-safe. */
final class PendingReads {

  /** The index is null until the leader of the term has confirmed it. */
  private record Read(MonoSink<Long> caller, long term, @Nullable Long index) {}

  private final Map<ByteString, Read> reads = new LinkedHashMap<>();

  // With a counter, a late response from before a restart could confirm a new read.
  static ByteString newContext() {
    byte[] context = new byte[16];
    ThreadLocalRandom.current().nextBytes(context);
    return ByteString.copyFrom(context);
  }

  void add(ByteString context, MonoSink<Long> caller, long term) {
    reads.put(context, new Read(caller, term, null));
  }

  void remove(ByteString context) {
    reads.remove(context);
  }

  /** Signals the reads that a processed {@code Ready} has decided. */
  void update(List<ReadState> confirmed, RaftStatus status) {
    for (ReadState state : confirmed) {
      reads.computeIfPresent(
          state.context(), (context, read) -> new Read(read.caller(), read.term(), state.index()));
    }
    reads.values().removeIf(read -> signal(read, status));
  }

  private static boolean signal(Read read, RaftStatus status) {
    Long index = read.index();
    if (index != null && Long.compareUnsigned(index, status.applied()) <= 0) {
      read.caller().success(index);
      return true;
    }
    if (index == null && (status.term() != read.term() || status.softState().leader() == 0)) {
      read.caller().error(new RequestDroppedException(Reason.NO_LEADER));
      return true;
    }
    return false;
  }
}
