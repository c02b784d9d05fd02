// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.group;

import io.raftwire.InternalApi;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * The memory for the next page of one feed, which a port puts into its subscriber's context. The
 * source of the feed reserves it before it reads a page, and the port releases it after the write.
 * Thread-safe.
 *
 * @hidden
 */
@InternalApi
public interface PageMemory {

  /** The memory of a subscriber that bounds its pages by itself. */
  PageMemory UNLIMITED = (_, _) -> true;

  /** Returns the memory that a subscriber's context names. */
  static PageMemory of(ContextView context) {
    return context.hasKey(PageMemory.class) ? context.get(PageMemory.class) : UNLIMITED;
  }

  /**
   * Reserves at least some bytes, and returns false if the feed has to wait for them.
   *
   * @param onReserved runs on any thread once such a wait is over, unless the feed has terminated
   */
  boolean reserve(long bytes, Runnable onReserved);

  /** Like {@link #reserve}, but starts at the subscriber's demand, and emits the bytes. */
  default Mono<Long> whenReserved(long bytes) {
    return Mono.create(
        sink ->
            sink.onRequest(
                _ -> {
                  if (reserve(bytes, () -> sink.success(bytes))) {
                    sink.success(bytes);
                  }
                }));
  }

  /** Gives up a reservation for which there is no page. */
  default void release() {}
}
