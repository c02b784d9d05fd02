// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.watch;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.etcdserverpb.Rpc;
import io.raftwire.examples.etcd.etcdserverpb.WatchRequest;
import io.raftwire.examples.etcd.etcdserverpb.WatchResponse;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Service;
import java.util.List;
import reactor.core.publisher.Flux;

/** The Watch service (etcd's v3rpc/watch.go). */
public final class WatchService {

  private final ApiContext context;

  /** Creates the service of one member. */
  public WatchService(ApiContext context) {
    this.context = context;
  }

  /** Returns the methods of the service. */
  public List<Method<?, ?>> methods() {
    return new Service(Rpc.getDescriptor(), "Watch", "/v3/")
        .bidiStreaming("Watch", this::watch, "watch")
        .methods();
  }

  /** Serves a stream of watch requests with the permissions of the caller. */
  public Flux<WatchResponse> watch(Call call, Flux<WatchRequest> requests) {
    return WatchStream.serve(context, call, requests);
  }
}
