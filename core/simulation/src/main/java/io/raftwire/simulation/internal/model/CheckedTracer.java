// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.model;

import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.spi.RequestTracer;
import reactor.util.context.ContextView;

/** Checks that the calls of each span come in their order, and that it terminates only once. */
record CheckedTracer(NodeInstance node) implements RequestTracer {

  private enum Stage {
    STARTED,
    COMMITTED,
    APPLIED,
    ENDED
  }

  @Override
  public Span propose(ContextView context) {
    return new CheckedSpan();
  }

  @Override
  public Span read(ReadConsistency consistency, ContextView context) {
    return new CheckedSpan();
  }

  private final class CheckedSpan implements Span {
    private Stage stage = Stage.STARTED;

    private void reach(Stage next) {
      // A proposal whose entry was skipped is committed again.
      if (next.compareTo(stage) < 0 || (next == stage && next != Stage.COMMITTED)) {
        node.violation("traced a request as " + next + " after " + stage);
      }
      stage = next;
    }

    @Override
    public void committed() {
      reach(Stage.COMMITTED);
    }

    @Override
    public void applied() {
      reach(Stage.APPLIED);
    }

    @Override
    public void succeeded() {
      reach(Stage.ENDED);
    }

    @Override
    public void failed(Throwable error) {
      reach(Stage.ENDED);
    }

    @Override
    public void cancelled() {
      reach(Stage.ENDED);
    }
  }
}
