// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

/** Signals that the requested revision is greater than the current revision. */
public final class FutureRevisionException extends RuntimeException {

  private static final long serialVersionUID = 1;

  /** Creates an exception with etcd's error message. */
  public FutureRevisionException() {
    super("mvcc: required revision is a future revision", null, false, false);
  }
}
