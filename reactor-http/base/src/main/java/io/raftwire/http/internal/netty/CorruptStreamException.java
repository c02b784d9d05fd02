// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.raftwire.RaftwireException;

/** Signals that a peer violated the protocol or exceeded a limit. The connection is unusable. */
public final class CorruptStreamException extends RaftwireException {

  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message names the offending value. */
  public CorruptStreamException(String message) {
    super(message);
  }

  /**
   * Returns the exception for a value that exceeds its limit.
   *
   * @param name the name of the value
   * @param value unsigned
   */
  public static CorruptStreamException overLimit(String name, long value, long limit) {
    return new CorruptStreamException(
        name + " " + Long.toUnsignedString(value) + " (expected: at most " + limit + ")");
  }
}
