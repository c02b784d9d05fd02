// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.maintenance;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.etcdserverpb.DefragmentRequest;
import io.raftwire.examples.etcd.etcdserverpb.DefragmentResponse;
import io.raftwire.examples.etcd.etcdserverpb.HashRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashResponse;
import io.raftwire.examples.etcd.etcdserverpb.MoveLeaderRequest;
import io.raftwire.examples.etcd.etcdserverpb.MoveLeaderResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.membership.Member;
import reactor.core.publisher.Mono;

/** Serves maintenance requests for this member (etcd's v3rpc/maintenance.go). */
public final class MaintenanceService {

  private final ApiContext context;
  private final Operations operations;

  public MaintenanceService(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  public Mono<DefragmentResponse> defragment(Call call, DefragmentRequest request) {
    return operations.defragment().thenReturn(DefragmentResponse.getDefaultInstance());
  }

  /** Hashes the entire backend. */
  public Mono<HashResponse> hash(Call call, HashRequest request) {
    return context.hash(
        false,
        store -> {
          return HashResponse.newBuilder()
              .setHeader(context.header())
              .setHash(store.hash())
              .build();
        });
  }

  public Mono<MoveLeaderResponse> moveLeader(Call call, MoveLeaderRequest request) {
    return Mono.<Void>fromRunnable(() -> checkMove(request.getTargetID()))
        .then(operations.transferLeadership(request.getTargetID()))
        .thenReturn(MoveLeaderResponse.getDefaultInstance());
  }

  private void checkMove(long to) {
    LocalMember host = context.host();
    if (host.leader() != host.memberId()) {
      throw new EtcdException(EtcdError.NOT_LEADER);
    }
    Member target = host.store().members().get(to);
    if (target == null || target.learner()) {
      throw new EtcdException(EtcdError.BAD_LEADER_TRANSFEREE);
    }
  }
}
