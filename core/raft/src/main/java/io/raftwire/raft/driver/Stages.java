// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.raft.LogWrite;
import io.raftwire.raft.driver.DriverStatus.Condition;
import org.jspecify.annotations.Nullable;

/** All that the algorithm's thread may have to wait for. */
record Stages(
    MessageStage messages, Stage<LogWrite> save, Stage<Committed> apply, StorageReads reads) {

  void tick() {
    messages.tick();
    save.tick();
    apply.tick();
    reads.tick();
  }

  /** Returns why this member cannot serve a request, or null if nothing hangs. */
  @Nullable Condition findHang() {
    if (save.hangs()) {
      return Condition.SAVE_STAGE_HANGS;
    }
    if (apply.hangs() || reads.hangs()) {
      return Condition.APPLY_STAGE_HANGS;
    }
    return messages.hangs() ? Condition.NO_LEADER : null;
  }
}
