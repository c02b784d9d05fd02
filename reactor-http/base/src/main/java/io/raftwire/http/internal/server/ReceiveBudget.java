// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.raftwire.http.config.RaftHttpConfig;
import org.jspecify.annotations.Nullable;

/**
 * The memory that one transport spends on messages that are still arriving, and on responses that
 * their clients have not read. Every request body and every incoming stream charges what it holds
 * between two reads, and every accepted connection the responses that it has not written.
 *
 * <p>Nothing waits for the budget. A body or stream that does not fit is refused and returns its
 * bytes, so partial messages cannot block each other. Thread-safe.
 */
public final class ReceiveBudget {

  /**
   * What a connection may hold without being charged, so that a heartbeat, a vote or a request to
   * join is never refused. The number of connections bounds the sum.
   */
  public static final int FREE_BYTES = 8 * 1024;

  /** How well the sender is known. Each share may also use the shares that are listed before it. */
  public enum Share {
    /** Any client, and the streams of a host that no group uses. */
    UNKNOWN,
    /** A request with the id of a member, which proves nothing without client certificates. */
    MEMBER_REQUEST,
    /** A stream that this transport has dialled at the URL of a member. */
    MEMBER_STREAM
  }

  private static final int SHARES = Share.values().length;

  private final long shareBytes;
  // At a client port, it takes the place of the shares.
  private final @Nullable Quota quota;
  // Guarded by this. Element i is the sum of the charges to the shares 0 to i.
  private final long[] used = new long[SHARES];

  /** Creates a budget of an eighth of the heap, in which each share fits the largest message. */
  public ReceiveBudget(RaftHttpConfig config) {
    this(
        Math.max(
            Runtime.getRuntime().maxMemory() / 8 / SHARES,
            // A frame holds up to 1 MiB of other records or of a control request.
            config.maxMessageBytes() + (2 << 20)));
  }

  ReceiveBudget(long shareBytes) {
    this.shareBytes = shareBytes;
    this.quota = null;
  }

  /** Creates a budget that charges the {@linkplain Account#chargeTo owners} of its accounts. */
  public ReceiveBudget(Quota quota) {
    this.shareBytes = 0;
    this.quota = quota;
  }

  /** Returns whether the budget is that of a client port, which charges principals. */
  public boolean hasOwners() {
    return quota != null;
  }

  /** Opens the account of one body or stream, which the caller closes. */
  public Account open() {
    return new Account();
  }

  @SuppressWarnings("EnumOrdinal") // The order of the shares is their meaning.
  private boolean add(Object owner, Share share, long bytes) {
    if (quota != null && bytes > 0) {
      return quota.tryAdd(owner, bytes);
    } else if (quota != null) {
      quota.add(owner, bytes);
      return true;
    }
    for (int i = share.ordinal(); i < SHARES; i++) {
      if (bytes > 0 && used[i] + bytes > (i + 1) * shareBytes) {
        return false;
      }
    }
    for (int i = share.ordinal(); i < SHARES; i++) {
      used[i] += bytes;
    }
    return true;
  }

  /** What one body or stream holds. */
  public final class Account {

    // Changed under the budget's lock.
    private volatile long charged;
    private Share chargedTo = Share.UNKNOWN;
    private Object owner = this;
    private boolean closed;

    private Account() {}

    /** Sets whose part of a {@link Quota} the account uses, also for what it holds already. */
    public void chargeTo(Object next) {
      synchronized (ReceiveBudget.this) {
        // With an unread response on each connection, a principal would count as many owners.
        if (quota != null && charged > 0) {
          quota.add(owner, -charged);
          quota.add(next, charged);
        }
        owner = next;
      }
    }

    /**
     * Sets the number of bytes that are held. Takes no lock if the charge stays the same.
     *
     * @return false if they do not fit; nothing is charged then, and the caller must drop them
     */
    public boolean hold(Share share, long bytes) {
      long charge = Math.max(0, bytes - FREE_BYTES);
      if (charge == charged) {
        return true;
      }
      synchronized (ReceiveBudget.this) {
        add(owner, chargedTo, -charged);
        boolean fits = !closed && add(owner, share, charge);
        chargedTo = share;
        charged = fits ? charge : 0;
        return fits;
      }
    }

    /** Returns the bytes to the budget for good. Idempotent. */
    public void close() {
      synchronized (ReceiveBudget.this) {
        add(owner, chargedTo, -charged);
        charged = 0;
        closed = true;
      }
    }
  }
}
