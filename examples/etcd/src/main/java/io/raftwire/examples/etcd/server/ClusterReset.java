// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.etcdserverpb.AlarmMember;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AlarmType;
import io.raftwire.examples.etcd.etcdserverpb.AuthDisableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleDeleteRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserDeleteRequest;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeRequest;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.replication.Requests;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.store.auth.Auth;

/** Removes all client data from a cluster. */
record ClusterReset(Replica replica, Requests requests) {

  private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});

  void run() {
    replica.barrier().block();
    disableAuth();
    for (AlarmMember alarm : store().alarms().get(AlarmType.NONE)) {
      propose(
          InternalRaftRequest.newBuilder()
              .setAlarm(
                  AlarmRequest.newBuilder()
                      .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                      .setMemberID(alarm.getMemberID())
                      .setAlarm(alarm.getAlarm())));
    }
    for (long lease : store().leases().deadlines().ids()) {
      propose(
          InternalRaftRequest.newBuilder()
              .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease)));
    }
    propose(
        InternalRaftRequest.newBuilder()
            .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL)));
  }

  private void disableAuth() {
    Auth auth = store().auth();
    if (auth.enabled()) {
      propose(
          InternalRaftRequest.newBuilder().setAuthDisable(AuthDisableRequest.getDefaultInstance()));
    }
    for (ByteString user : auth.users().list().getUsersList().asByteStringList()) {
      propose(
          InternalRaftRequest.newBuilder()
              .setAuthUserDelete(AuthUserDeleteRequest.newBuilder().setNameBytes(user)));
    }
    for (ByteString role : auth.roles().list().getRolesList().asByteStringList()) {
      propose(
          InternalRaftRequest.newBuilder()
              .setAuthRoleDelete(AuthRoleDeleteRequest.newBuilder().setRoleBytes(role)));
    }
  }

  private EtcdStore store() {
    return replica.store();
  }

  private void propose(InternalRaftRequest.Builder request) {
    Outcome outcome = requests.proposeAsRoot(request).blockOptional().orElseThrow();
    // A lease may expire concurrently.
    if (outcome.error() != null && outcome.error() != EtcdError.LEASE_NOT_FOUND) {
      throw new EtcdException(outcome.error());
    }
  }
}
