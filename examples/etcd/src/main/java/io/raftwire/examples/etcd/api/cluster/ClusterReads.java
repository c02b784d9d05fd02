// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.cluster;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusResponse;
import io.raftwire.examples.etcd.etcdserverpb.HashKVRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashKVResponse;
import io.raftwire.examples.etcd.etcdserverpb.MemberListRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberListResponse;
import io.raftwire.examples.etcd.etcdserverpb.StatusRequest;
import io.raftwire.examples.etcd.etcdserverpb.StatusResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.membership.Member;
import io.raftwire.examples.etcd.store.mvcc.KvHash;
import java.util.List;
import java.util.Objects;
import reactor.core.publisher.Mono;

/** Serves the member list and this member's status (etcd's v3rpc/member.go and maintenance.go). */
public final class ClusterReads {

  private final ApiContext context;

  public ClusterReads(ApiContext context) {
    this.context = context;
  }

  public Mono<MemberListResponse> members(Call call, MemberListRequest request) {
    return context.read(
        request.getLinearizable(),
        store -> {
          context.checkAuthenticated(call); // Auth may have been enabled during the barrier.
          // Membership has no revision.
          return MemberListResponse.newBuilder()
              .setHeader(context.header(0))
              .addAllMembers(all(store))
              .build();
        });
  }

  /** Returns all members as messages of the client API. */
  static List<io.raftwire.examples.etcd.etcdserverpb.Member> all(EtcdStore store) {
    return store.members().all().stream().map(ClusterReads::message).toList();
  }

  static io.raftwire.examples.etcd.etcdserverpb.Member message(Member member) {
    return io.raftwire.examples.etcd.etcdserverpb.Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }

  public Mono<StatusResponse> status(Call call, StatusRequest request) {
    return context.read(false, this::status);
  }

  private StatusResponse status(EtcdStore store) {
    LocalMember host = context.host();
    Backend.Size size = store.size();
    Member self = store.members().get(host.memberId());
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(context.header())
            .setVersion(ApiContext.VERSION)
            .setStorageVersion(Objects.requireNonNullElse(store.members().storageVersion(), ""))
            .setDbSizeQuota(host.quotaBytes())
            .setDowngradeInfo(store.members().downgrade())
            .setDbSize(size.total())
            .setDbSizeInUse(size.inUse())
            .setLeader(host.leader())
            .setRaftIndex(host.committedIndex())
            .setRaftAppliedIndex(store.appliedIndex())
            .setRaftTerm(host.term())
            .setIsLearner(self != null && self.learner());
    if (host.leader() == 0) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    for (AlarmMember alarm : store.alarms().get(AlarmType.NONE)) {
      response.addErrors(
          "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm());
    }
    return response.build();
  }

  /** Reads all keys, which takes seconds if there are many. */
  public Mono<HashKVResponse> hash(Call call, HashKVRequest request) {
    return context.hash(
        false,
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

  public Mono<AuthStatusResponse> auth(Call call, AuthStatusRequest request) {
    return context.read(
        true,
        store -> {
          context.caller(call); // No token is needed, but an invalid one is rejected.
          return AuthStatusResponse.newBuilder()
              .setHeader(context.header())
              .setEnabled(store.auth().enabled())
              .setAuthRevision(store.auth().revision())
              .build();
        });
  }
}
