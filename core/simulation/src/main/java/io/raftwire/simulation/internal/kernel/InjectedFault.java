// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.kernel;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** An error that the simulator caused on purpose. */
public final class InjectedFault extends IOException {

  private static final long serialVersionUID = 1L;

  private final boolean fatal;

  /** The node whose state machine threw this, or null. */
  public transient @Nullable Object owner;

  /** Creates a fault; only a fatal one entitles the node to stop. */
  public InjectedFault(String message, boolean fatal) {
    super(message);
    this.fatal = fatal;
  }

  /** Returns the node whose state machine's injected fault is among an error's causes. */
  public static @Nullable Object owner(@Nullable Throwable error) {
    if (error == null) {
      return null;
    }
    return error instanceof InjectedFault fault ? fault.owner : owner(error.getCause());
  }

  /** Returns whether a fatal injected fault is among an error's causes. */
  public static boolean explains(@Nullable Throwable error) {
    return error != null
        && ((error instanceof InjectedFault fault && fault.fatal) || explains(error.getCause()));
  }
}
