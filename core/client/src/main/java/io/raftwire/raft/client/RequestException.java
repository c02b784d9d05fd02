// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.RaftwireException;
import org.jspecify.annotations.Nullable;

/** The failure of a proposal, a read or a membership operation. */
public final class RequestException extends RaftwireException {

  private static final long serialVersionUID = 1L;
  private static final String INDETERMINATE = " (the request may have taken effect, or still may)";

  /** Why a request failed. */
  public enum Reason {
    /** No leader accepted the request within the request timeout. */
    NO_LEADER,
    /**
     * Too many requests are pending, or the members are short of disk space for a command. The
     * message says which.
     */
    OVERLOADED,
    /** The leader changed. Only without client sessions; otherwise the node retries. */
    LEADER_CHANGED,
    /** The request did not complete within the request timeout. */
    TIMEOUT,
    /**
     * The membership operation is invalid or unsafe, or a member lacks the command's {@linkplain
     * Codec#applicationVersion application version}.
     */
    REJECTED,
    /**
     * The command may have been applied or rejected earlier, and that outcome is lost. A retry does
     * not help; read the state. Counts as indeterminate.
     */
    RESULT_UNAVAILABLE,
    /** This member was removed from the cluster. */
    REMOVED,
    /**
     * The node is not started, was stopped, or has failed; a failure is the cause. Or its state
     * differs from a majority's.
     */
    NOT_RUNNING
  }

  private final Reason reason;
  private final boolean indeterminate;

  /** Creates an exception; the message gets a suffix if the outcome is indeterminate. */
  public RequestException(
      Reason reason, boolean indeterminate, String message, @Nullable Throwable cause) {
    super(
        indeterminate && !message.endsWith(INDETERMINATE) ? message + INDETERMINATE : message,
        cause);
    this.reason = reason;
    this.indeterminate = indeterminate;
  }

  /** Returns why the request failed. */
  public Reason reason() {
    return reason;
  }

  /**
   * Returns whether the request may have taken effect, or still may. If false, it never will. To
   * retry an indeterminate proposal safely, subscribe to the same {@code Mono} again, or use {@link
   * RaftGroup#propose(String, Object)}.
   */
  public boolean isIndeterminate() {
    return indeterminate;
  }
}
