// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.session;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.internal.proto.OutcomeRecord;
import java.util.function.LongSupplier;

/**
 * Bounds the bytes of the results in all stored outcomes, by dropping the oldest results. Each
 * member decides that for itself. Accessed on the apply thread.
 */
final class ResultCache {

  /** A stored outcome. While it has data, it is linked into the cache's queue. */
  static final class Stored {
    Outcome outcome;
    // The size of the outcome's data, which is no longer in the CPU's cache when it is released.
    private int bytes;
    private Stored previous = this;
    private Stored next = this;

    private Stored(Outcome outcome) {
      this.outcome = outcome;
      this.bytes = outcome.data().size();
    }
  }

  private final LongSupplier maxBytes;
  // The head of a circular queue, oldest first. Without it, dropping a result would visit all the
  // request ids whose results are gone already.
  private final Stored withData = new Stored(Outcome.UNAVAILABLE);
  private long bytes;

  ResultCache(LongSupplier maxBytes) {
    this.maxBytes = maxBytes;
  }

  long bytes() {
    return bytes;
  }

  Stored retain(Outcome outcome) {
    Stored stored = new Stored(outcome);
    if (stored.bytes > 0) {
      bytes += stored.bytes;
      stored.previous = withData.previous;
      stored.next = withData;
      withData.previous.next = stored;
      withData.previous = stored;
    }
    return stored;
  }

  void release(Stored stored) {
    bytes -= stored.bytes;
    stored.bytes = 0;
    stored.previous.next = stored.next;
    stored.next.previous = stored.previous;
    stored.previous = stored;
    stored.next = stored;
  }

  /** Drops results until the others fit. Their outcomes still filter duplicates. */
  void trim() {
    trimTo(maxBytes.getAsLong());
  }

  void trimTo(long max) {
    while (bytes > max) {
      Stored oldest = withData.next;
      release(oldest);
      oldest.outcome =
          new Outcome(OutcomeRecord.Kind.UNAVAILABLE, ByteString.EMPTY, oldest.outcome.digest());
    }
  }
}
