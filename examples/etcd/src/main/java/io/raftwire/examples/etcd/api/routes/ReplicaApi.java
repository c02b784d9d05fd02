// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.Host;
import io.raftwire.examples.etcd.rpc.Routes;

/** etcd's client API for a read-only replica. */
public final class ReplicaApi {

  private ReplicaApi() {}

  /** Returns the routes of the client API. */
  public static Routes routes(Host host) {
    return MemberApi.routes(new ApiContext(host, ApiSettings.DEFAULT), new ReadOnly(host), true)
        .intercept(new LeaderCheck(host)::intercept);
  }
}
