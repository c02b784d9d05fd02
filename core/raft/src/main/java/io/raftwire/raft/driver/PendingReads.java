// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.ReadState;
import io.raftwire.raft.driver.RequestDroppedException.Reason;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The reads that wait for their index, and then for it to be applied. */
final class PendingReads {

  /** The reads of one burst, which share a round of heartbeats. */
  private static final class Batch {
    final ByteString context = newContext();
    final Set<Requester<Long>> requesters = new LinkedHashSet<>();
    @Nullable Long index;
  }

  private final Map<ByteString, Batch> batches = new LinkedHashMap<>();
  private @Nullable Batch unsent;

  // With a counter, a late response from before a restart could confirm a new read.
  private static ByteString newContext() {
    byte[] context = new byte[16];
    ThreadLocalRandom.current().nextBytes(context);
    return ByteString.copyFrom(context);
  }

  /** Adds a read, and returns the action that removes it after a cancellation. */
  Runnable add(Requester<Long> requester) {
    if (unsent == null) {
      unsent = new Batch();
      batches.put(unsent.context, unsent);
    }
    Set<Requester<Long>> requesters = unsent.requesters;
    requesters.add(requester);
    return () -> requesters.remove(requester);
  }

  /** Requests the index for the reads that were added since the last call. */
  void send(RawNode node, boolean hasLeader) {
    if (unsent != null) {
      ByteString context = unsent.context;
      unsent = null;
      if (hasLeader) {
        node.readIndex(context);
      } else {
        dropUnconfirmed();
      }
    }
  }

  void confirm(ReadState state) {
    Batch batch = batches.get(state.context());
    if (batch != null) {
      batch.index = state.index();
    }
  }

  /** Fails the reads that wait for a former leader. */
  void dropUnconfirmed() {
    for (Batch batch : batches.values()) {
      if (batch.index == null && !batch.equals(unsent)) {
        fail(batch, new RequestDroppedException(Reason.NO_LEADER));
      }
    }
  }

  /** Completes the reads whose index is applied. Call it after {@link #send}. */
  void complete(long applied) {
    for (Batch batch : batches.values()) {
      Long index = batch.index;
      if (index != null && Long.compareUnsigned(index, applied) <= 0) {
        batch.requesters.forEach(requester -> requester.success(index));
        batch.requesters.clear();
      }
    }
    batches.values().removeIf(batch -> batch.requesters.isEmpty());
  }

  void fail(Throwable cause) {
    batches.values().forEach(batch -> fail(batch, cause));
  }

  private static void fail(Batch batch, Throwable cause) {
    batch.requesters.forEach(requester -> requester.error(cause));
    batch.requesters.clear();
  }
}
