// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

/**
 * Records the metrics of a {@link RaftDriver}. {@code RaftDriverMetrics} in {@code
 * raftwire-metrics} implements it with Micrometer. A method must be cheap and must not block.
 * Whatever it throws is logged and otherwise ignored. All methods default to no-ops.
 */
public interface DriverRecorder {

  /** A recorder that does nothing. */
  DriverRecorder NONE = new DriverRecorder() {};

  /**
   * Records the status at each tick, also while a stage hangs, and once more when the driver
   * terminates. Called on the algorithm's thread.
   */
  default void status(DriverStatus status) {}

  /** Records that a stage calls its function. Called on that stage's thread. */
  default void callStarted(StageName stage) {}

  /**
   * Records that the {@code Mono} of a stage's call has terminated. Called on the thread that
   * signals this, and not for a call that the driver has cancelled.
   */
  default void callEnded(StageName stage) {}

  /** The stages that run a function of the application. */
  enum StageName {
    /** See {@link RaftDriver#saveWith}. */
    SAVE("save"),
    /** See {@link RaftDriver#applyWith}. */
    APPLY("apply");

    private final String label;

    StageName(String label) {
      this.label = label;
    }

    /** Returns the lower-case name used in logs and meters. */
    public String label() {
      return label;
    }
  }
}
