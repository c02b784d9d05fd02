// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.CheckReturnValue;
import io.raftwire.raft.LogStorage;
import reactor.core.publisher.Mono;

/**
 * A log that {@link RaftDriver#run} opens and closes. A driver can be built before the log is open.
 * Its requests then wait until its stages start.
 */
public interface ManagedStorage extends LogStorage {

  /** Returns whether {@link #open} has completed, and the log can be read. From any thread. */
  boolean isOpen();

  /** Opens the log without blocking the subscriber. Idempotent. It fails after {@link #close}. */
  @CheckReturnValue
  Mono<Void> open();

  /** Releases what {@link #open} has acquired, or is acquiring. Idempotent. */
  @CheckReturnValue
  Mono<Void> close();
}
