// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.session.LocalCommand;
import io.raftwire.raft.node.internal.session.Outcome;
import io.raftwire.raft.node.internal.session.SessionCommand.Caller;
import io.raftwire.raft.node.internal.session.Sessions;
import io.raftwire.raftpb.ConfChange;
import org.jspecify.annotations.Nullable;

/**
 * One command under one sequence number of the node's session, so it is applied at most once. It
 * outlives the {@link Request} of each attempt, and keeps an outcome that arrives between two
 * attempts.
 *
 * <p>It holds the command's bytes only while a request waits, and each attempt supplies them again.
 * Otherwise the commands that time out during a partition would escape the memory budget.
 */
public final class Proposal implements LocalCommand {

  public final ByteString requestId;
  final @Nullable Caller caller;
  // The number of request ids that the group keeps, or 0 for the node's setting.
  int retained;
  final int applicationVersion;

  // Accessed by Proposals, on the Raft thread.
  @Nullable ConfChange change;
  long session;
  // It is 0 until an attempt reaches the Raft thread.
  long sequence;
  // The command, until the entry's data replaces it.
  ByteString data = ByteString.EMPTY;
  boolean encoded;
  // The first encoding fixes both, so that all entries of a proposal are filtered alike.
  long floor;
  long issuedAt;
  // The number of snapshots that may contain its outcome and have not been searched yet.
  int unsearched;
  boolean queued = true;
  long sentInTerm;
  long sentAt;
  // The size of its entry while a connection or the leader has it; otherwise 0.
  int bytesInFlight;

  // These change under the lock, and the number of sends only on the Raft thread.
  private int sends;
  private volatile @Nullable Request<Object> request;
  private volatile boolean resolved;
  // These do not change once the proposal is resolved.
  private boolean skipped;
  private @Nullable Object result;
  private @Nullable Throwable failure;

  /** Creates a proposal; the request id may be empty. */
  public Proposal(ByteString requestId, @Nullable Caller caller, int applicationVersion) {
    this.requestId = requestId;
    this.caller = caller;
    this.applicationVersion = applicationVersion;
  }

  /** Lowers the number of request ids that the group keeps, and returns this proposal. */
  public Proposal retaining(int requestIds) {
    retained = requestIds;
    return this;
  }

  /** Makes a request receive the outcome; returns false if it has nothing to wait for. */
  public boolean attach(Request<Object> attempt) {
    synchronized (this) {
      if (!resolved) {
        request = attempt;
        if (sends > 0) {
          attempt.markIndeterminate();
        }
        return true;
      }
    }
    attempt.finish(result, failure);
    return false;
  }

  /** Returns the request that waits for the outcome, if there is one. */
  @Nullable Request<Object> request() {
    Request<Object> waiting = request;
    return waiting == null || !waiting.isDone() ? waiting : forgetIfDone();
  }

  private synchronized @Nullable Request<Object> forgetIfDone() {
    if (request != null && request.isDone()) {
      request = null;
    }
    return request;
  }

  boolean isAwaited() {
    return request() != null;
  }

  /** Returns how often Raft has accepted the command. Only on the Raft thread. */
  int sends() {
    return sends;
  }

  /** Notes that Raft has accepted the command once more, so that it may take effect. */
  synchronized void sent() {
    sends++;
    if (request != null) {
      request.markIndeterminate();
    }
  }

  /** Fails the current attempt only. */
  synchronized void failAttempt(Reason reason, String message) {
    if (request != null) {
      request.fail(reason, message, null);
    }
  }

  /**
   * Returns the failure of an attempt as the caller must see it. For example, a retry that is
   * refused with {@code OVERLOADED} is indeterminate, because the first attempt may still succeed.
   */
  synchronized Throwable explain(Throwable error) {
    return sends > 0 && !skipped && error instanceof RequestException e && !e.isIndeterminate()
        ? new RequestException(e.reason(), true, String.valueOf(e.getMessage()), e.getCause())
        : error;
  }

  public boolean isResolved() {
    return resolved;
  }

  /** Returns whether it is known that the command will never be applied as this proposal. */
  boolean isSkipped() {
    return resolved && skipped;
  }

  @Override
  public @Nullable Outcome findIn(Sessions sessions) {
    return sessions.find(session, sequence, issuedAt, caller);
  }

  /** Notes that this member has seen the entry committed. */
  void committed() {
    Request<Object> waiting = request();
    if (waiting != null) {
      waiting.receiver().committed();
    }
  }

  @Override
  public void applied(@Nullable Object value, @Nullable Throwable rejection) {
    Request<Object> waiting = request();
    if (waiting != null) {
      waiting.receiver().applied();
    }
    resolve(value, rejection);
  }

  @Override
  public void resolve(@Nullable Object value, @Nullable Throwable cause) {
    settle(value, cause, false);
  }

  @Override
  public void skip() {
    String message = "the command reached the log too late, and was not applied";
    settle(null, new RequestException(Reason.TIMEOUT, false, message, null), true);
  }

  private void settle(@Nullable Object value, @Nullable Throwable cause, boolean skips) {
    Request<Object> waiting;
    synchronized (this) {
      if (resolved) {
        return;
      }
      skipped = skips;
      result = value;
      failure = cause;
      resolved = true;
      waiting = request;
      request = null;
    }
    // The receiver may run the application's codec, and the Raft thread needs the lock.
    if (waiting != null) {
      waiting.finish(value, cause);
    }
  }

  /** Notes that it can no longer be determined whether the command was applied. */
  void lose() {
    String message = "the outcome of the command is no longer available";
    resolve(null, new RequestException(Reason.RESULT_UNAVAILABLE, true, message, null));
  }
}
