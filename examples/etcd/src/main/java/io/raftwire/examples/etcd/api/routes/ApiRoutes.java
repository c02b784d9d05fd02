// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api.routes;

import io.raftwire.examples.etcd.api.ApiContext;
import io.raftwire.examples.etcd.api.ApiSettings;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.RequestProposer;
import io.raftwire.examples.etcd.api.auth.AuthService;
import io.raftwire.examples.etcd.api.cluster.ClusterService;
import io.raftwire.examples.etcd.api.concurrency.ElectionService;
import io.raftwire.examples.etcd.api.concurrency.LockService;
import io.raftwire.examples.etcd.api.concurrency.WaitQueues;
import io.raftwire.examples.etcd.api.health.HealthHandlers;
import io.raftwire.examples.etcd.api.health.HealthService;
import io.raftwire.examples.etcd.api.kv.Compactions;
import io.raftwire.examples.etcd.api.kv.KvService;
import io.raftwire.examples.etcd.api.lease.LeaseCalls;
import io.raftwire.examples.etcd.api.maintenance.Downgrades;
import io.raftwire.examples.etcd.api.maintenance.MaintenanceService;
import io.raftwire.examples.etcd.api.maintenance.SnapshotStream;
import io.raftwire.examples.etcd.etcdserverpb.AlarmRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthDisableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthEnableRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleDeleteRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGetRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleListRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleRevokePermissionRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserDeleteRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGetRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserListRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserRevokeRoleRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.CompactionRequest;
import io.raftwire.examples.etcd.etcdserverpb.DefragmentRequest;
import io.raftwire.examples.etcd.etcdserverpb.DeleteRangeRequest;
import io.raftwire.examples.etcd.etcdserverpb.DowngradeRequest;
import io.raftwire.examples.etcd.etcdserverpb.HashRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseKeepAliveRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseRevokeRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberPromoteRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberRemoveRequest;
import io.raftwire.examples.etcd.etcdserverpb.MemberUpdateRequest;
import io.raftwire.examples.etcd.etcdserverpb.MoveLeaderRequest;
import io.raftwire.examples.etcd.etcdserverpb.PutRequest;
import io.raftwire.examples.etcd.etcdserverpb.SnapshotRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.Routes;
import io.raftwire.examples.etcd.store.apply.RequestCheck;
import java.util.List;
import java.util.stream.Stream;

/** etcd's client API for a full member of a cluster. */
public final class ApiRoutes {

  private final ApiContext context;
  private final Operations operations;
  private final RequestProposer proposer;

  private ApiRoutes(ApiContext context, Operations operations) {
    this.context = context;
    this.operations = operations;
    this.proposer = new RequestProposer(context, operations);
  }

  /** Returns the routes of the client API. */
  public static Routes forReplica(LocalMember host) {
    return routes(new ApiContext(host, ApiSettings.DEFAULT), new ReadOnlyOperations(host), true)
        .intercept(new LeaderCheck(host)::intercept);
  }

  /** Returns the routes of a full member. */
  public static Routes forMember(LocalMember host, Operations operations, ApiSettings settings) {
    return routes(new ApiContext(host, settings), operations, false)
        .intercept(new LearnerCheck(host)::intercept)
        .intercept(new LeaderCheck(host)::intercept);
  }

  /**
   * Returns the routes without the learner and leader checks.
   *
   * @param learnersServe whether a learner reports itself as ready
   */
  static Routes routes(ApiContext context, Operations operations, boolean learnersServe) {
    ApiRoutes api = new ApiRoutes(context, operations);
    KvService keys = new KvService(context);
    LeaseCalls leases = new LeaseCalls(context, operations, api.proposer);
    WaitQueues queues = new WaitQueues(context, keys, leases, api.proposer);
    List<Method<?, ?>> methods =
        Stream.of(
                ReadMethods.of(context, operations, keys),
                api.keys(keys),
                api.leases(leases),
                api.cluster(),
                api.maintenance(),
                api.users(),
                api.roles(),
                new LockService(queues, keys).methods(),
                new ElectionService(context, queues).methods())
            .flatMap(List::stream)
            .toList();
    return new Routes(
            context.settings().maxMessageBytes(),
            methods,
            new HealthHandlers(context, learnersServe).handlers())
        .guardedBy(new AccessControl(context));
  }

  private List<Method<?, ?>> keys(KvService reads) {
    return List.of(
        proposer.method(
            "KV/Put",
            PutRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setPut,
            "kv/put"),
        proposer.method(
            "KV/DeleteRange",
            DeleteRangeRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setDeleteRange,
            "kv/deleterange"),
        EtcdMethods.unary(
            "KV/Txn",
            TxnRequest.getDefaultInstance(),
            (call, request) ->
                RequestCheck.isReadOnly(request)
                    ? reads.transact(call, request)
                    : proposer
                        .propose(call, InternalRaftRequest.newBuilder().setTxn(request))
                        .cast(TxnResponse.class),
            "kv/txn"),
        EtcdMethods.unary(
            "KV/Compact",
            CompactionRequest.getDefaultInstance(),
            new Compactions(context, proposer)::compact,
            "kv/compaction"));
  }

  private List<Method<?, ?>> leases(LeaseCalls leases) {
    return List.of(
        EtcdMethods.unary(
            "Lease/LeaseGrant",
            LeaseGrantRequest.getDefaultInstance(),
            leases::grant,
            "lease/grant"),
        proposer.method(
            "Lease/LeaseRevoke",
            LeaseRevokeRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setLeaseRevoke,
            "lease/revoke",
            "kv/lease/revoke"),
        EtcdMethods.streaming(
            "Lease/LeaseKeepAlive",
            LeaseKeepAliveRequest.getDefaultInstance(),
            leases::keepAlive,
            "lease/keepalive"));
  }

  private List<Method<?, ?>> cluster() {
    ClusterService members = new ClusterService(context, operations);
    return List.of(
        EtcdMethods.unary(
            "Cluster/MemberAdd",
            MemberAddRequest.getDefaultInstance(),
            members::add,
            "cluster/member/add"),
        EtcdMethods.unary(
            "Cluster/MemberRemove",
            MemberRemoveRequest.getDefaultInstance(),
            members::remove,
            "cluster/member/remove"),
        EtcdMethods.unary(
            "Cluster/MemberUpdate",
            MemberUpdateRequest.getDefaultInstance(),
            members::update,
            "cluster/member/update"),
        EtcdMethods.unary(
            "Cluster/MemberPromote",
            MemberPromoteRequest.getDefaultInstance(),
            members::promote,
            "cluster/member/promote"));
  }

  private List<Method<?, ?>> maintenance() {
    MaintenanceService maintenance = new MaintenanceService(context, operations);
    return List.of(
        proposer.method(
            "Maintenance/Alarm",
            AlarmRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAlarm,
            "maintenance/alarm"),
        EtcdMethods.unary(
            "Maintenance/Defragment",
            DefragmentRequest.getDefaultInstance(),
            maintenance::defragment,
            "maintenance/defragment"),
        EtcdMethods.unary(
            "Maintenance/Hash",
            HashRequest.getDefaultInstance(),
            maintenance::hash,
            "maintenance/hash"),
        EtcdMethods.streaming(
            "Maintenance/Snapshot",
            SnapshotRequest.getDefaultInstance(),
            new SnapshotStream(context, operations)::send,
            "maintenance/snapshot"),
        EtcdMethods.unary(
            "Maintenance/MoveLeader",
            MoveLeaderRequest.getDefaultInstance(),
            maintenance::moveLeader,
            "maintenance/transfer-leadership"),
        EtcdMethods.unary(
            "Maintenance/Downgrade",
            DowngradeRequest.getDefaultInstance(),
            new Downgrades(context, operations)::handle,
            "maintenance/downgrade"),
        Method.unary("grpc.health.v1.Health/Check", HealthService.REQUEST, HealthService::check),
        Method.streaming(
            "grpc.health.v1.Health/Watch", HealthService.REQUEST, HealthService::watch));
  }

  private List<Method<?, ?>> users() {
    AuthService logins = new AuthService(context, proposer);
    return List.of(
        proposer.method(
            "Auth/AuthEnable",
            AuthEnableRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthEnable,
            "auth/enable"),
        proposer.method(
            "Auth/AuthDisable",
            AuthDisableRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthDisable,
            "auth/disable"),
        EtcdMethods.unary(
            "Auth/Authenticate",
            AuthenticateRequest.getDefaultInstance(),
            logins::authenticate,
            "auth/authenticate"),
        EtcdMethods.unary(
            "Auth/UserAdd",
            AuthUserAddRequest.getDefaultInstance(),
            logins::addUser,
            "auth/user/add"),
        proposer.method(
            "Auth/UserGet",
            AuthUserGetRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthUserGet,
            "auth/user/get"),
        proposer.method(
            "Auth/UserList",
            AuthUserListRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthUserList,
            "auth/user/list"),
        proposer.method(
            "Auth/UserDelete",
            AuthUserDeleteRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthUserDelete,
            "auth/user/delete"),
        EtcdMethods.unary(
            "Auth/UserChangePassword",
            AuthUserChangePasswordRequest.getDefaultInstance(),
            logins::changePassword,
            "auth/user/changepw"),
        proposer.method(
            "Auth/UserGrantRole",
            AuthUserGrantRoleRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthUserGrantRole,
            "auth/user/grant"),
        proposer.method(
            "Auth/UserRevokeRole",
            AuthUserRevokeRoleRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthUserRevokeRole,
            "auth/user/revoke"));
  }

  private List<Method<?, ?>> roles() {
    return List.of(
        proposer.method(
            "Auth/RoleAdd",
            AuthRoleAddRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthRoleAdd,
            "auth/role/add"),
        proposer.method(
            "Auth/RoleGet",
            AuthRoleGetRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthRoleGet,
            "auth/role/get"),
        proposer.method(
            "Auth/RoleList",
            AuthRoleListRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthRoleList,
            "auth/role/list"),
        proposer.method(
            "Auth/RoleDelete",
            AuthRoleDeleteRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthRoleDelete,
            "auth/role/delete"),
        proposer.method(
            "Auth/RoleGrantPermission",
            AuthRoleGrantPermissionRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthRoleGrantPermission,
            "auth/role/grant"),
        proposer.method(
            "Auth/RoleRevokePermission",
            AuthRoleRevokePermissionRequest.getDefaultInstance(),
            InternalRaftRequest.Builder::setAuthRoleRevokePermission,
            "auth/role/revoke"));
  }
}
