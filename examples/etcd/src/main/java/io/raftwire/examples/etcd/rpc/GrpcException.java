// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.raftwire.examples.etcd.protocol.EtcdError.Status;

/** Fails a call with a gRPC status and a message, for errors that etcd does not define. */
public final class GrpcException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final Status status;

  /**
   * Creates an exception without a stack trace.
   *
   * @param text the message sent to the client
   */
  public GrpcException(Status status, String text) {
    super(text, null, false, false);
    this.status = status;
  }

  /** Returns the gRPC status. */
  public Status status() {
    return status;
  }

  /** Returns the error for a unary call that ends without a request. */
  public static GrpcException noRequest() {
    return new GrpcException(Status.INTERNAL, "grpc: a call without a request");
  }

  /** Returns the error for a request that exceeds the maximum size; both in bytes. */
  public static GrpcException tooLarge(long length, int maxBytes) {
    return new GrpcException(
        Status.RESOURCE_EXHAUSTED,
        "grpc: received message larger than max (" + length + " vs. " + maxBytes + ")");
  }
}
