// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import org.jspecify.annotations.Nullable;

/** Signals that the command line or the environment prevents a member from starting. */
final class StartupException extends RuntimeException {

  private static final long serialVersionUID = 1;

  StartupException(String message) {
    this(message, null);
  }

  StartupException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
