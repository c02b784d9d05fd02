// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

/**
 * Signals that a requested entry has been compacted into a snapshot, or that a feed cannot continue
 * at a {@link #position}.
 */
public final class CompactedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final long index;
  private final long position;

  /** Creates an exception for the requested unsigned index. */
  public CompactedException(long index) {
    this(index, 0, "index " + Long.toUnsignedString(index) + " has been compacted");
  }

  /** Creates the exception of a feed, given the position that it needs and that entry's index. */
  public CompactedException(long index, long position, String message) {
    super(message);
    this.index = index;
    this.position = position;
  }

  /** Returns the requested unsigned index. */
  public long index() {
    return index;
  }

  /** Returns the position at which a feed would have continued, or 0 for any other reader. */
  public long position() {
    return position;
  }

  // No stack trace: a slow follower causes this exception in normal operation.
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
