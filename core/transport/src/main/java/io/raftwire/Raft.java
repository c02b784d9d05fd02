// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.Snapshot;
import java.nio.file.Path;
import java.util.Optional;
import reactor.core.publisher.Mono;

/**
 * A Raft engine as its transport sees it (etcd's {@code rafthttp.Raft}). {@link RaftBinding}
 * connects the two. Only {@link #process} is required, so a lambda is enough.
 *
 * <p>Methods are called concurrently, on event loops and other shared threads, and must not block.
 */
@FunctionalInterface
public interface Raft {

  /**
   * Processes one received message. Calls are serial and in order of arrival. Forwarded proposals
   * (MsgProp) are a sequence of their own, so that an engine without a leader may leave one pending
   * while other messages flow. By default the next call waits until the previous result has
   * terminated; see {@link RaftBinding#bind(Raft, RaftTransport, int)}.
   *
   * @return completes when the engine has accepted the message. A {@link MemberRemovedException}
   *     notifies the sender of a POST that it has been removed. An error, signalled or thrown,
   *     affects only this message. The {@code Mono} must not throw from {@code subscribe}, as
   *     {@code Mono.fromRunnable} does with a {@code LinkageError}; that stops the inbound
   *     messages.
   */
  @CheckReturnValue
  Mono<Void> process(Message message);

  /**
   * Returns whether {@link #process} may leave a proposal pending, as etcd does while it has no
   * leader. If it never does, proposals keep their place among the other messages, and
   * back-pressure their stream like those. Called once, when the engine is bound. The default is
   * true.
   */
  default boolean holdsProposals() {
    return true;
  }

  /** Returns whether the member has been permanently removed from the cluster. */
  default boolean isIdRemoved(MemberId id) {
    return false;
  }

  /**
   * Returns the file to send as the body of an outgoing MsgSnap. By default there is none, and the
   * state is in the message.
   */
  default Optional<Path> snapshotFile(Snapshot snapshot) {
    return Optional.empty();
  }

  /** Reports that messages to the peer may have been lost, so the leader should probe it. */
  default void reportUnreachable(MemberId id) {}

  /**
   * Reports that the transport did not accept an outgoing message, which therefore was certainly
   * not sent. Called synchronously on the thread that emitted the message. The default reports the
   * recipient as unreachable, as etcd does.
   *
   * @param reason never {@link SendOutcome#QUEUED}
   */
  default void reportDropped(Message message, SendOutcome reason) {
    reportUnreachable(MemberId.of(message.getTo()));
  }

  /** Reports the result of a snapshot transfer to the peer, exactly once for each transfer. */
  default void reportSnapshot(MemberId id, SnapshotStatus status) {}

  /**
   * Reports an error after which the engine should stop (rafthttp's {@code ErrorC}). It has been
   * logged already.
   *
   * @param cause a {@link MemberRemovedException} if a peer states that this member was removed, or
   *     the error of an inbound flux, such as one that already has another subscriber
   */
  default void reportError(Throwable cause) {}

  /** The result of a snapshot transfer. */
  enum SnapshotStatus {
    /** The peer has saved the snapshot and its Raft has accepted the message. */
    FINISH,
    /** The transfer failed; Raft may retry it. */
    FAILURE
  }
}
