// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.apply;

import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.concurrent.Isolation;
import io.raftwire.raft.node.internal.proto.DigestRecord;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import org.jspecify.annotations.Nullable;

/** Asks the state machine for its digest, and measures what that costs. */
final class Digester {

  private final NodeContext node;
  private final StateMachine<?, ?> machine;
  private final Isolation failures;
  private volatile boolean busy;
  private volatile boolean hasDigest;
  private volatile long nanos;
  // Accessed on the apply thread.
  private long lastNanos;
  private boolean failed;

  Digester(NodeContext node, StateMachine<?, ?> machine) {
    this.node = node;
    this.machine = machine;
    this.failures = new Isolation(node, "the digest of the state");
  }

  /** Returns the digest of the flushed state, or null if it has none. On the apply thread. */
  @Nullable DigestRecord digest() {
    long start = node.now();
    busy = true;
    StateDigest digest = null;
    failed = false;
    try {
      digest = machine.stateDigest().orElse(null);
    } catch (Throwable e) {
      // A state that cannot be compared is no reason to stop all members.
      failures.log(e);
      failed = true;
    }
    Isolation.clearInterrupt();
    long elapsed = node.now() - start;
    // One pause of the process, or the first call of some code, must not postpone the next one.
    nanos = Math.min(elapsed, lastNanos);
    lastNanos = elapsed;
    hasDigest = digest != null || failed;
    busy = false;
    return digest == null
        ? null
        : DigestRecord.newBuilder().setScheme(digest.scheme()).setHash(digest.hash()).build();
  }

  /** Returns whether a further call may return a digest. From any thread. */
  boolean hasDigest() {
    return hasDigest;
  }

  /** Returns whether the latest call has thrown. On the apply thread. */
  boolean hasFailed() {
    return failed;
  }

  /** Returns whether a call is running. From any thread. */
  boolean isBusy() {
    return busy;
  }

  /** Returns how long a call takes. From any thread. */
  long nanos() {
    return nanos;
  }
}
