// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import org.jspecify.annotations.Nullable;

/**
 * Signals that the replica cannot serve requests: it has terminated, or its data differs from the
 * cluster's.
 */
public final class ReplicaException extends RuntimeException {

  private static final long serialVersionUID = 1;

  ReplicaException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
