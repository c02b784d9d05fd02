// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;

/** Gives tests in other packages the parts of a member that are not public API. */
public final class Internals {

  private Internals() {}

  public static LocalMember host(EtcdServer server) {
    return server.host();
  }

  public static LocalMember host(EtcdReplica replica) {
    return replica.host();
  }

  public static Operations operations(EtcdServer server) {
    return server.operations();
  }
}
