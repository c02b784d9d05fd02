// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import io.raftwire.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query, and the position of the state that it has seen. A feed from {@code
 * position + 1} has exactly the commands that the result lacks.
 *
 * @param position the state includes each command up to this position, and no later one
 * @param value what the query has returned, which may be null
 */
public record Positioned<V extends @Nullable Object>(long position, V value) {

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public Positioned {}
}
