// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.PeerUrl;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Carries requests to the {@link GroupService} of other processes. Methods do not block. */
@FunctionalInterface
public interface GroupConnector {

  /**
   * The key of a {@link java.time.Duration} in a subscriber's context. A connector may refuse a
   * command or a query as {@code OVERLOADED} if it would wait that long for others to be sent.
   */
  String MAX_WAIT = "io.raftwire.group.maxWait";

  /**
   * Sends a request at most once per subscription. A request has no timeout, but its connection
   * has: the connector fails all requests of a connection that stays silent. So an error always
   * concerns the connection, and a failure of one request is a response.
   *
   * @return emits the service's responses on demand, and then completes. If the request was
   *     certainly not sent, it emits a definite failure instead: {@code NOT_RUNNING}, the reason
   *     for which the process has refused the connection, or {@code OVERLOADED} for a limit of its
   *     own. Only a ping reports a denied connection as {@code FORBIDDEN}, since another process
   *     may accept the other requests. After an error, the request may have arrived.
   */
  @CheckReturnValue
  Flux<GroupResponse> exchange(PeerUrl url, GroupRequest request);

  /**
   * Returns whether {@link #exchange} observes a {@link CommandBurst} in its subscriber's context.
   *
   * @hidden
   */
  @InternalApi
  default boolean sendsBursts() {
    return false;
  }

  /** Closes the connections, which fails the pending requests. */
  @CheckReturnValue
  default Mono<Void> close() {
    return Mono.empty();
  }
}
