// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.TransportRecorder;
import java.util.function.LongSupplier;
import reactor.util.context.ContextView;

/**
 * Receives the measurements of the requests to groups: those that a client sends, and those that a
 * node or host serves. Methods are called on I/O threads and on subscribing threads, so they must
 * be quick and must not block. Whatever a method throws is logged and otherwise ignored, as is a
 * null result. The bytes of the connections are reported to a {@link TransportRecorder}.
 */
public interface ClientRecorder {

  /** A recorder that does nothing. */
  ClientRecorder NONE = new ClientRecorder() {};

  /**
   * Starts the span of a request to a group, on the subscribing thread.
   *
   * @param channel {@code CLIENT} or {@code FORWARD}
   * @param direction whether this process sends the request or has received it
   * @param context the subscriber's, which may have the parent of a request that is sent
   */
  default GroupSpan span(
      PeerChannel channel,
      PeerRecorder.Direction direction,
      GroupRequest request,
      ContextView context) {
    return GroupSpan.NONE;
  }

  /**
   * Records the response of a client port to a command or a query, or its first response to a watch
   * or a feed. A request that its client cancels before that is not recorded.
   */
  default void request(GroupRequest.Kind kind, GroupResponse.Status status) {}

  /**
   * Provides the use of one resource of a client port, when the port is bound. A later call for the
   * same resource replaces an earlier one.
   *
   * @param used a count or a number of bytes; it may be called on any thread
   * @param limit in the same unit
   */
  default void limit(ClientPort.Resource resource, LongSupplier used, long limit) {}
}
