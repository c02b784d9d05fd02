// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import io.raftwire.CheckReturnValue;
import reactor.core.publisher.Flux;

/** Serves the requests to groups. It may be called on an event loop, and does not block. */
@FunctionalInterface
public interface GroupService {

  /**
   * Serves a request once per subscription.
   *
   * @return emits one response and completes. For a {@code WATCH}, it emits the latest value on
   *     demand, until it is cancelled or emits a failure. Without demand, it holds no value. For a
   *     {@code FEED}, it emits pages in the same way, of which none may be dropped. It signals on
   *     any thread, and never an error. A command may take effect although the subscriber has
   *     cancelled.
   */
  @CheckReturnValue
  Flux<GroupResponse> exchange(GroupRequest request);
}
