// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.netty.handler.codec.http.DefaultHttpHeaders;

/** Creates calls without a connection. */
public final class Calls {

  private Calls() {}

  /** A call with one header. */
  public static Call with(String header, String value) {
    return new Call("/", new DefaultHttpHeaders().add(header, value), () -> null);
  }
}
