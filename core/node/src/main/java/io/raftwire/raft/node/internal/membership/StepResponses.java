// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import io.raftwire.raft.node.internal.proto.ControlResponse;

/** The responses to one request of a membership operation. */
final class StepResponses {

  private StepResponses() {}

  static ControlResponse.Builder done() {
    return ControlResponse.newBuilder().setStatus(ControlResponse.Status.DONE);
  }

  static ControlResponse.Builder waiting(String reason) {
    return ControlResponse.newBuilder().setStatus(ControlResponse.Status.WAIT).setMessage(reason);
  }

  /** Rejects the operation with an {@link IllegalArgumentException}, unless a condition holds. */
  @SuppressWarnings("AnnotateFormatMethod") // The annotation would be a dependency.
  static void require(boolean condition, String message, Object... arguments) {
    if (!condition) {
      throw new IllegalArgumentException(message.formatted(arguments));
    }
  }
}
