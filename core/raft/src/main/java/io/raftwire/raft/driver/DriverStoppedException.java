// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.InternalApi;
import io.raftwire.RaftwireException;
import org.jspecify.annotations.Nullable;

/**
 * Signals that a {@link RaftDriver} has terminated before it could serve a request. If an error has
 * terminated the driver, that error is the cause.
 */
public final class DriverStoppedException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  /**
   * Only Raftwire creates instances.
   *
   * @hidden
   */
  @InternalApi
  public DriverStoppedException(@Nullable Throwable cause) {
    super("the Raft driver has " + (cause == null ? "stopped" : "failed: " + cause), cause);
  }
}
