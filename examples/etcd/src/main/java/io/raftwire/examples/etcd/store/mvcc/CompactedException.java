// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.mvcc;

/** Signals that the requested revision has been compacted. */
public final class CompactedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final long compactRevision;

  /** Creates an exception with etcd's error message. */
  public CompactedException(long compactRevision) {
    super("mvcc: required revision has been compacted", null, false, false);
    this.compactRevision = compactRevision;
  }

  /** Returns the oldest revision that is still available. */
  public long compactRevision() {
    return compactRevision;
  }
}
