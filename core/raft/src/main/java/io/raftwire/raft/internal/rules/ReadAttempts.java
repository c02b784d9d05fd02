// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.rules;

import com.google.protobuf.ByteString;
import io.raftwire.raft.ReadState;
import java.nio.ByteBuffer;

/**
 * Numbers a member's requests for the read index (Raft thesis, section 6.4), and repeats them,
 * since the network or a former leader may lose one. The waiting reads share an attempt. A response
 * confirms all reads that arrived before its attempt, however many attempts have followed.
 */
public final class ReadAttempts {

  private final long base;
  private long last;
  private boolean inFlight;

  /**
   * Creates the attempts of one start.
   *
   * @param base a random number. Without it, a late response to the member's previous start could
   *     confirm a new read with an old index.
   */
  public ReadAttempts(long base) {
    this.base = base;
  }

  /**
   * Returns the number of the next attempt, which is the first to confirm a read of this moment.
   */
  public long next() {
    return last + 1;
  }

  /** Returns whether the next attempt has to wait for a response, or for {@link #retry}. */
  public boolean isInFlight() {
    return inFlight;
  }

  /** Starts the next attempt, and returns its context. */
  public ByteString start() {
    inFlight = true;
    return ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, base + ++last));
  }

  /** Returns the number of the attempt that a response belongs to, or 0 if there is none. */
  public long confirm(ReadState response) {
    if (response.context().size() != Long.BYTES) {
      return 0;
    }
    long number = response.context().asReadOnlyByteBuffer().getLong() - base;
    if (number < 1 || number > last) {
      return 0;
    }
    inFlight &= number != last;
    return number;
  }

  /** Allows another attempt. Call it at each tick, and when the leader changes. */
  public void retry() {
    inFlight = false;
  }
}
