// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.maintenance;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.etcdserverpb.AlarmMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.DefragmentRequest;
import io.raftwire.examples.etcd.etcdserverpb.DefragmentResponse;
import io.raftwire.examples.etcd.etcdserverpb.HashKVRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashKVResponse;
import io.raftwire.examples.etcd.etcdserverpb.HashRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashResponse;
import io.raftwire.examples.etcd.etcdserverpb.MoveLeaderRequest;
import io.raftwire.examples.etcd.etcdserverpb.MoveLeaderResponse;
import io.raftwire.examples.etcd.etcdserverpb.Rpc;
import io.raftwire.examples.etcd.etcdserverpb.StatusResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Service;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Mono;

/** The Maintenance service (etcd's v3rpc/maintenance.go). */
public final class MaintenanceService {

  private final ApiContext context;
  private final Operations operations;

  /** Creates the service of one member. */
  public MaintenanceService(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
  }

  /** Returns the methods of the service. */
  public List<Method<?, ?>> methods() {
    return new Service(Rpc.getDescriptor(), "Maintenance", "/v3/maintenance/")
        .unary("Alarm", new RequestProposer(context, operations)::proposeUnchanged, "alarm")
        .unary("Status", (call, request) -> context.read(false, this::status), "status")
        .unary("Defragment", this::defragment, "defragment")
        .unary("Hash", this::hash, "hash")
        .unary("HashKV", this::hashKv, "hashkv")
        .serverStreaming("Snapshot", new SnapshotStream(context, operations)::send, "snapshot")
        .unary("MoveLeader", this::moveLeader, "transfer-leadership")
        .unary("Downgrade", new Downgrades(context, operations)::handle, "downgrade")
        .methods();
  }

  private StatusResponse status(EtcdStore store) {
    LocalMember member = context.member();
    Backend.Size size = store.size();

    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(context.header())
            .setVersion(ApiContext.VERSION)
            .setStorageVersion(Objects.requireNonNullElse(store.members().storageVersion(), ""))
            .setDbSizeQuota(member.quotaBytes())
            .setDowngradeInfo(store.members().downgrade())
            .setDbSize(size.total())
            .setDbSizeInUse(size.inUse())
            .setLeader(member.leader())
            .setRaftIndex(member.committedIndex())
            .setRaftAppliedIndex(store.appliedIndex())
            .setRaftTerm(member.term())
            .setIsLearner(member.isLearner());
    if (member.leader() == 0) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    for (AlarmMember alarm : store.alarms().get(AlarmType.NONE)) {
      response.addErrors(
          "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm());
    }
    return response.build();
  }

  private Mono<DefragmentResponse> defragment(Call call, DefragmentRequest request) {
    return operations.defragment().thenReturn(DefragmentResponse.getDefaultInstance());
  }

  /** Hashes the entire backend. */
  private Mono<HashResponse> hash(Call call, HashRequest request) {
    return context.hash(
        store ->
            HashResponse.newBuilder().setHeader(context.header()).setHash(store.hash()).build());
  }

  /** Reads all keys, which takes seconds if there are many. */
  private Mono<HashKVResponse> hashKv(Call call, HashKVRequest request) {
    return context.hash(
        store -> {
          KvHash hash = store.hash(request.getRevision());
          return HashKVResponse.newBuilder()
              .setHeader(context.header())
              .setHash(hash.value())
              .setHashRevision(hash.revision())
              .setCompactRevision(hash.compactRevision())
              .build();
        });
  }

  private Mono<MoveLeaderResponse> moveLeader(Call call, MoveLeaderRequest request) {
    return Mono.<Void>fromRunnable(() -> checkMove(request.getTargetID()))
        .then(operations.transferLeadership(request.getTargetID()))
        .thenReturn(MoveLeaderResponse.getDefaultInstance());
  }

  private void checkMove(long to) {
    LocalMember member = context.member();
    if (member.leader() != member.memberId()) {
      throw new EtcdException(EtcdError.NOT_LEADER);
    }
    Member target = member.store().members().get(to);
    if (target == null || target.learner()) {
      throw new EtcdException(EtcdError.BAD_LEADER_TRANSFEREE);
    }
  }
}
