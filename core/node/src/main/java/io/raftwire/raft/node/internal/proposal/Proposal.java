// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.apply.LocalCommand;
import io.raftwire.raft.node.internal.apply.Outcome;
import io.raftwire.raft.node.internal.apply.SessionCommand.Caller;
import io.raftwire.raft.node.internal.apply.SessionCommand.StreamTag;
import io.raftwire.raft.node.internal.apply.Sessions;
import io.raftwire.raft.node.internal.support.Request;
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

  final ByteString requestId;
  final @Nullable StreamTag stream;
  final @Nullable Caller caller;
  final boolean ordered;
  // The number of request ids that the group keeps, or 0 for the node's setting.
  int retained;
  final int applicationVersion;

  // Accessed by Proposals, on the Raft thread.
  @Nullable Proposal previous;
  @Nullable ConfChange change;
  long session;
  // It is 0 until an attempt reaches the Raft thread.
  long sequence;
  // The sequence number of the predecessor, or 0.
  long after;
  // The command, until the entry's data replaces it.
  ByteString data = ByteString.EMPTY;
  boolean encoded;
  // The first encoding fixes both, so that all entries of a proposal are filtered alike.
  long floor;
  long issuedAt;
  // The number of snapshots that may contain its outcome and have not been searched yet.
  int unsearched;
  // Whether a snapshot may contain the command, although this member has not applied it.
  boolean possiblyApplied;
  boolean queued = true;
  long sentInTerm;
  long sentAt;
  // The size of its entry while a connection or the leader has it; otherwise 0.
  int bytesInFlight;

  // Guarded by this.
  private int sends;
  private @Nullable Request<Object> request;
  private boolean withdrawn;
  private boolean resolved;
  private boolean skipped;
  private @Nullable Object result;
  private @Nullable Throwable failure;

  private Proposal(
      ByteString requestId,
      @Nullable StreamTag stream,
      @Nullable Caller caller,
      boolean ordered,
      @Nullable Proposal previous,
      int applicationVersion) {
    this.applicationVersion = applicationVersion;
    this.stream = stream;
    this.caller = caller;
    this.requestId = requestId;
    this.ordered = ordered;
    this.previous = previous;
  }

  /** Returns a proposal that may be applied in any order; the request id may be empty. */
  public static Proposal unordered(
      ByteString requestId, @Nullable Caller caller, int applicationVersion) {
    return new Proposal(requestId, null, caller, false, null, applicationVersion);
  }

  /** Lowers the number of request ids that the group keeps, and returns this proposal. */
  public Proposal retaining(int requestIds) {
    retained = requestIds;
    return this;
  }

  /** Returns the proposal of a stream's fence, whose result is the stream's position. */
  public static Proposal fence(ByteString streamId, long token) {
    return new Proposal(
        ByteString.EMPTY, new StreamTag(streamId, token, true), null, false, null, 0);
  }

  /** Returns a proposal of a stream, which is skipped unless the previous one was applied. */
  public static Proposal after(
      @Nullable Proposal previous, @Nullable StreamTag stream, int applicationVersion) {
    return new Proposal(ByteString.EMPTY, stream, null, true, previous, applicationVersion);
  }

  long oldestNeeded() {
    return after == 0 ? sequence : after;
  }

  /** Makes a request receive the outcome; returns false if it has nothing to wait for. */
  public synchronized boolean attach(Request<Object> attempt) {
    if (withdrawn) {
      attempt.abandon();
    } else if (resolved) {
      attempt.finish(result, failure);
    } else {
      request = attempt;
      if (sends > 0) {
        attempt.markIndeterminate();
      }
    }
    return !withdrawn && !resolved;
  }

  /** Abandons the current attempt for good, so that the command is not sent from now on. */
  public synchronized void withdraw() {
    withdrawn = true;
    if (request != null) {
      request.abandon();
    }
  }

  /** Returns the request that waits for the outcome, if there is one. */
  synchronized @Nullable Request<Object> request() {
    if (request != null && request.isDone()) {
      request = null;
    }
    return request;
  }

  boolean isAwaited() {
    return request() != null;
  }

  synchronized int sends() {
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
  public synchronized Throwable explain(Throwable error) {
    // REJECTED is the outcome of the command itself, which was fenced.
    return sends > 0
            && !skipped
            && error instanceof RequestException e
            && !e.isIndeterminate()
            && e.reason() != Reason.REJECTED
        ? new RequestException(e.reason(), true, String.valueOf(e.getMessage()), e.getCause())
        : error;
  }

  public synchronized boolean isResolved() {
    return resolved;
  }

  /** Returns whether the state machine is known to have applied or rejected the command. */
  public synchronized boolean isApplied() {
    return resolved && (failure == null || failure instanceof CommandRejectedException);
  }

  /** Returns whether it is known that the command will never be applied as this proposal. */
  public synchronized boolean isSkipped() {
    return skipped;
  }

  /** Returns whether an attempt's error is the one of {@link #skip}. */
  @SuppressWarnings("ReferenceEquality") // An attempt may also have failed for its own reason.
  public synchronized boolean isSkip(Throwable error) {
    return skipped && error == failure;
  }

  @Override
  public @Nullable Outcome findIn(Sessions sessions) {
    return sessions.find(session, sequence, issuedAt, caller);
  }

  /** Notes that this member has seen the entry committed. */
  void committed() {
    possiblyApplied = unsearched > 0;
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
  public synchronized void resolve(@Nullable Object value, @Nullable Throwable cause) {
    if (!resolved) {
      resolved = true;
      result = value;
      failure = cause;
      if (request != null) {
        request.finish(value, cause);
        request = null;
      }
    }
  }

  @Override
  public synchronized void skip() {
    skipped |= !resolved;
    String message = "the command reached the log too late, and was not applied";
    resolve(null, new RequestException(Reason.TIMEOUT, false, message, null));
  }

  @Override
  public void expire() {
    if (possiblyApplied) {
      lose();
    } else {
      skip();
    }
  }

  /** Notes that it can no longer be determined whether the command was applied. */
  void lose() {
    String message = "the outcome of the command is no longer available";
    resolve(null, new RequestException(Reason.RESULT_UNAVAILABLE, true, message, null));
  }
}
