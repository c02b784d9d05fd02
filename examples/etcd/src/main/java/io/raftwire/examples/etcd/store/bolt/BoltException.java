// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.bolt;

import java.io.IOException;

/** Signals that a bbolt file is invalid, corrupt or truncated. */
public final class BoltException extends IOException {

  private static final long serialVersionUID = 1;

  /** Creates an exception whose message describes the problem and its location. */
  public BoltException(String message) {
    super(message);
  }
}
