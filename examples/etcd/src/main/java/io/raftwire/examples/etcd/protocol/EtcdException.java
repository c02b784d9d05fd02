// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

/**
 * Signals that a request was rejected with an error that clients know. The request had no effect.
 */
public final class EtcdException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final EtcdError error;

  /** Creates an exception with etcd's message for the error. */
  public EtcdException(EtcdError error) {
    super(error.text(), null, false, false);
    this.error = error;
  }

  /** Returns the reason for the rejection. */
  public EtcdError error() {
    return error;
  }
}
