// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.grpc;

/** A server has answered a call with an error. */
public final class RefusedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final int status;
  private final String text;

  RefusedException(int status, String text) {
    super(status + " " + text, null, false, false);
    this.status = status;
    this.text = text;
  }

  /** The number of the gRPC status, such as 14 for unavailable. */
  public int status() {
    return status;
  }

  /** What the server says, without the status' number. */
  public String text() {
    return text;
  }
}
