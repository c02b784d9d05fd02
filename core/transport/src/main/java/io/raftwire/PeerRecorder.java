// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Records the transport's metrics for one peer. See {@link TransportRecorder} for the threading
 * rules. Message bytes are protobuf sizes, as in etcd's metrics.
 *
 * <p>All methods default to no-ops, so a delegating recorder must override every one of them.
 */
public interface PeerRecorder {

  /** Records messages of one class that were written to the socket, or posted successfully. */
  default void sent(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {}

  /** Records received messages of one class, excluding link heartbeats. */
  default void received(
      PeerChannel channel, MessageClass messageClass, long messages, long messageBytes) {}

  /**
   * Records bytes that a socket has accepted or delivered, including HTTP framing and TLS. A
   * channel's connection carries bytes in both directions, such as a request and its response.
   */
  default void transferred(PeerChannel channel, Direction direction, long bytes) {}

  /** Records that content of {@code rawBytes} was compressed to {@code bytes} for the peer. */
  default void compressed(PeerChannel channel, long rawBytes, long bytes) {}

  /** Records a failed send: the lane was full or the channel failed. */
  default void sendFailed(PeerChannel channel) {}

  /** Records a failed receive: a protocol violation or a full queue. */
  default void receiveFailed(PeerChannel channel) {}

  /** Records dropped messages. */
  default void dropped(
      PeerChannel channel,
      MessageClass messageClass,
      DropReason reason,
      long messages,
      long bytes) {}

  /** Records how long the oldest message of a batch was queued in its lane. */
  default void queued(PeerChannel channel, long nanos) {}

  /** Registers a new lane of this peer. Its gauges may be read at any time from any thread. */
  default void lane(PeerChannel channel, Lane lane) {}

  /** Records that the peer became active. */
  default void active() {}

  /** Records that the peer became inactive. */
  default void inactive(LinkFailure cause) {}

  /**
   * Records that a request of this member has failed because one side does not accept the other's
   * credentials: the secrets or the CAs differ, or only one side has TLS. It is called for each
   * attempt. Inbound requests are not recorded, since an unauthenticated client could cause that.
   *
   * @param url the URL that was dialled
   */
  default void authenticationFailed(PeerUrl url) {}

  /** Records that a stream was opened. */
  default void streamOpened(PeerChannel channel, Direction direction) {}

  /** Records that a stream was closed. */
  default void streamClosed(
      PeerChannel channel, Direction direction, LinkFailure.Reason reason, Duration age) {}

  /**
   * Records the start of a snapshot transfer.
   *
   * @param size the sum that its {@link #snapshotProgress} reaches if it succeeds, or -1 if this
   *     member does not know it. A receiver has it from the request, and cannot verify it.
   */
  default void snapshotStarted(Direction direction, long size) {}

  /** Records uncompressed bytes of a snapshot's body, or of its message if it has no body. */
  default void snapshotProgress(Direction direction, long bytes) {}

  /**
   * Records the completion or failure of a snapshot transfer. No progress of it follows.
   *
   * @param bytes the sum of its {@link #snapshotProgress}
   */
  default void snapshotEnded(
      Direction direction, long bytes, Duration took, LinkFailure.@Nullable Reason failure) {}

  /**
   * Records a successful probe.
   *
   * @param over the channel whose connections the probe used; the HTTP transport probes only over
   *     {@link PeerChannel#PIPELINE}
   * @param clockDifference the peer's clock minus the local clock
   */
  default void probed(PeerChannel over, Duration roundTrip, Duration clockDifference) {}

  /** Records a failed probe. */
  default void probeFailed(PeerChannel over) {}

  /**
   * Starts observing the POST of a message or snapshot to the peer, for tracing.
   *
   * @param header adds a header to the request; valid only during this call
   * @return the callback to notify when the request completes
   */
  default Request request(PeerChannel channel, BiConsumer<String, String> header) {
    return Request.UNOBSERVED;
  }

  /**
   * Provides what a dashboard needs to show the peer. Called at most once.
   *
   * @param urls returns the peer's current URLs, on any thread
   * @param report requests the peer's {@link TransportRecorder#report} at each subscription. It
   *     fails if the peer has none, belongs to another cluster or does not respond in time, and
   *     signals on an event loop.
   * @hidden
   */
  @InternalApi
  default void reachableAt(Supplier<PeerUrls> urls, Mono<String> report) {}

  /**
   * Signals that the application has added the peer, which may have been a {@linkplain
   * TransportRecorder#caller caller} until now. It may be called more than once.
   */
  default void added() {}

  /**
   * Signals that the peer was removed, or that the transport has stopped. Only the last bytes of
   * its connections may follow.
   */
  default void close() {}

  /** Follows {@link #close} if the peer was removed while the transport goes on. */
  default void removed() {}

  /** An in-flight request. */
  interface Request {

    /** A request that is not observed. */
    Request UNOBSERVED = failure -> {};

    /**
     * Called once, when the request completes.
     *
     * @param failure the failure, or null if the request succeeded
     */
    void ended(@Nullable LinkFailure failure);
  }

  /** The direction of a transfer, relative to this member. */
  enum Direction {
    /** From this member to the peer. */
    SEND("send"),
    /** From the peer to this member. */
    RECEIVE("receive");

    private final String label;

    Direction(String label) {
      this.label = label;
    }

    /** Returns the lower-case name used in logs and meters. */
    public String label() {
      return label;
    }
  }

  /** The gauges of a lane, the queue of messages waiting to be written. */
  interface Lane {

    /** Returns the number of queued messages. */
    long messages();

    /** Returns the protobuf size of the queued messages in bytes. */
    long bytes();
  }
}
