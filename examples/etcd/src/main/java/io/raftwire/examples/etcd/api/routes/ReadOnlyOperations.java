// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.lease.LeaseService;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AlarmResponse;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftwire.examples.etcd.etcdserverpb.ResponseHeader;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.membership.MemberChange;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Rejects the operations that only full members support, and names their endpoints in the error.
 */
record ReadOnlyOperations(LocalMember local) implements Operations {

  /** etcd sends even alarm queries through the log. A replica can serve them locally. */
  @Override
  public Mono<Outcome> propose(InternalRaftRequest request) {
    boolean asksForAlarms =
        request.hasAlarm() && request.getAlarm().getAction() == AlarmRequest.AlarmAction.GET;
    return asksForAlarms ? Mono.fromSupplier(() -> alarms(request.getAlarm())) : refuse();
  }

  private Outcome alarms(AlarmRequest request) {
    EtcdStore store = local.store();
    AlarmResponse response =
        AlarmResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setRevision(store.keys().revision()))
            .addAllAlarms(store.alarms().get(request.getAlarm()))
            .build();
    return new Outcome(response, null);
  }

  /** Only the leader tracks renewals, so the TTL returned here is an upper bound. */
  @Override
  public Mono<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
    return Mono.fromSupplier(() -> LeaseService.known(local.store(), request));
  }

  @Override
  public Mono<Long> renew(long lease) {
    return refuse();
  }

  @Override
  public Mono<Void> changeMembers(MemberChange change) {
    return refuse();
  }

  @Override
  public Mono<Void> promoteMember(long id, @Nullable String token) {
    return refuse();
  }

  @Override
  public Mono<Void> transferLeadership(long to) {
    return refuse();
  }

  @Override
  public Mono<Void> defragment() {
    return refuse();
  }

  @Override
  public Mono<Path> snapshot() {
    return refuse();
  }

  /** etcd's learners return the same error, without the endpoints. */
  private <T> Mono<T> refuse() {
    return Mono.error(
        () ->
            new GrpcException(
                EtcdError.NOT_SUPPORTED_FOR_LEARNER.status(),
                EtcdError.NOT_SUPPORTED_FOR_LEARNER.text()
                    + ": this replica only reads, ask "
                    + String.join(",", local.endpoints())));
  }
}
