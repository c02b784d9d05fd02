// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.kv;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.rpc.Call;
import java.time.Duration;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Serves compaction requests. */
public final class Compactions {

  /** Compaction runs in batches between other requests, so this added latency is negligible. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private final ApiContext context;
  private final RequestProposer proposer;

  public Compactions(ApiContext context, RequestProposer proposer) {
    this.context = context;
    this.proposer = proposer;
  }

  /**
   * Responds once the old revisions are unreadable or, for a physical compaction, once they are
   * deleted.
   */
  public Mono<Message> compact(Call call, CompactionRequest request) {
    return proposer
        .propose(call, InternalRaftRequest.newBuilder().setCompaction(request))
        .delayUntil(response -> request.getPhysical() ? awaitPhysicalCompaction() : Mono.empty());
  }

  private Mono<Long> awaitPhysicalCompaction() {
    return Flux.interval(Duration.ZERO, POLL_INTERVAL)
        .onBackpressureDrop()
        .filter(tick -> !context.host().store().keys().isCompacting())
        .next();
  }
}
