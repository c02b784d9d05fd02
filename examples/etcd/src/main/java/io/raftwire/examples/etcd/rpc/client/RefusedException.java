// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.client;

/** Signals that the server responded to a call with an error status. */
public final class RefusedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final int status;
  private final String text;

  RefusedException(int status, String text) {
    super(status + " " + text, null, false, false);
    this.status = status;
    this.text = text;
  }

  /** Returns the gRPC status code, such as 14 for UNAVAILABLE. */
  public int status() {
    return status;
  }

  /** Returns the server's error message, without the status code. */
  public String text() {
    return text;
  }
}
