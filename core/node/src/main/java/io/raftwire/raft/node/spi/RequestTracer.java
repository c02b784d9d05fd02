// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.spi;

import io.raftwire.raft.client.ReadConsistency;
import reactor.util.context.ContextView;

/**
 * Starts a span for each subscription to a proposal or a read, on the subscribing thread and with
 * the subscriber's context. The rules of {@link NodeRecorder} apply to it and to its spans.
 */
public interface RequestTracer {

  /** A tracer that does nothing. A node adds no operator and allocates nothing for it. */
  RequestTracer NONE = new RequestTracer() {};

  /** Starts the span of {@code propose}, with or without a request id. */
  default Span propose(ContextView context) {
    return Span.NONE;
  }

  /** Starts the span of {@code read}. */
  default Span read(ReadConsistency consistency, ContextView context) {
    return Span.NONE;
  }

  /**
   * One subscription. Calls come from different threads, but do not overlap. The last call is one
   * of {@link #succeeded}, {@link #failed} and {@link #cancelled}; the first two precede the
   * subscriber's terminal signal.
   */
  interface Span {

    /** A span that does nothing. */
    Span NONE = new Span() {};

    /** Records that this member has seen the proposal's entry committed. */
    default void committed() {}

    /**
     * Records that the state machine has applied or rejected the command, or has applied all that
     * the read must see. It is not called for a command that is skipped as a duplicate.
     */
    default void applied() {}

    /** Records that the request has completed. */
    default void succeeded() {}

    /** Records the error that the subscriber receives. */
    default void failed(Throwable error) {}

    /** Records that the subscriber has cancelled. A proposal may still take effect. */
    default void cancelled() {}
  }
}
