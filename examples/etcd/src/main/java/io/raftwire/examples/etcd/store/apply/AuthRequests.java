// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.apply;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.etcdserverpb.AuthDisableResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthEnableResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleDeleteResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleRevokePermissionResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthStatusResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserDeleteResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGrantRoleResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserRevokeRoleResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.InternalAuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.store.auth.Auth;
import io.raftwire.examples.etcd.store.auth.Caller;
import io.raftwire.examples.etcd.store.auth.Roles;
import io.raftwire.examples.etcd.store.auth.Users;
import org.jspecify.annotations.Nullable;

/** Applies requests that concern users, roles and tokens. */
final class AuthRequests {

  private final Auth auth;

  AuthRequests(Auth auth) {
    this.auth = auth;
  }

  /**
   * Applies an auth request.
   *
   * @param index the index of the request's log entry
   * @return the response, or null if this is not an auth request
   */
  @Nullable Message apply(InternalRaftRequest request, Caller caller, long index) {
    if (request.hasAuthenticate()) {
      InternalAuthenticateRequest login = request.getAuthenticate();
      // Since 3.5.3, etcd's token carries the index of the preceding entry, not its own.
      String token = auth.authenticate(login.getNameBytes(), login.getSimpleToken(), index - 1);
      return AuthenticateResponse.newBuilder().setToken(token).build();
    }
    if (request.hasAuthStatus()) {
      return AuthStatusResponse.newBuilder()
          .setEnabled(auth.enabled())
          .setAuthRevision(auth.revision())
          .build();
    }
    if (request.hasAuthUserGet()) {
      auth.access().checkSeeUser(caller, request.getAuthUserGet().getNameBytes());
      return auth.users().get(request.getAuthUserGet().getNameBytes());
    }
    if (request.hasAuthRoleGet()) {
      auth.access().checkSeeRole(caller, request.getAuthRoleGet().getRoleBytes());
      return auth.roles().get(request.getAuthRoleGet().getRoleBytes());
    }
    if (request.hasAuthEnable()) {
      return asAdmin(caller, auth::enable, AuthEnableResponse.getDefaultInstance());
    }
    if (request.hasAuthDisable()) {
      return asAdmin(caller, auth::disable, AuthDisableResponse.getDefaultInstance());
    }
    Message response = users(request, caller);
    return response == null ? roles(request, caller) : response;
  }

  private @Nullable Message users(InternalRaftRequest request, Caller caller) {
    Users users = auth.users();
    if (request.hasAuthUserAdd()) {
      return asAdmin(
          caller,
          () -> users.add(request.getAuthUserAdd()),
          AuthUserAddResponse.getDefaultInstance());
    }
    if (request.hasAuthUserDelete()) {
      return asAdmin(
          caller,
          () -> users.delete(request.getAuthUserDelete().getNameBytes()),
          AuthUserDeleteResponse.getDefaultInstance());
    }
    if (request.hasAuthUserChangePassword()) {
      return asAdmin(
          caller,
          () -> users.changePassword(request.getAuthUserChangePassword()),
          AuthUserChangePasswordResponse.getDefaultInstance());
    }
    if (request.hasAuthUserGrantRole()) {
      var grant = request.getAuthUserGrantRole();
      return asAdmin(
          caller,
          () -> users.grantRole(grant.getUserBytes(), grant.getRoleBytes()),
          AuthUserGrantRoleResponse.getDefaultInstance());
    }
    if (request.hasAuthUserRevokeRole()) {
      var revoke = request.getAuthUserRevokeRole();
      return asAdmin(
          caller,
          () -> users.revokeRole(revoke.getNameBytes(), revoke.getRoleBytes()),
          AuthUserRevokeRoleResponse.getDefaultInstance());
    }
    if (request.hasAuthUserList()) {
      auth.access().checkAdmin(caller);
      return users.list();
    }
    return null;
  }

  private @Nullable Message roles(InternalRaftRequest request, Caller caller) {
    Roles roles = auth.roles();
    if (request.hasAuthRoleAdd()) {
      return asAdmin(
          caller,
          () -> roles.add(request.getAuthRoleAdd().getNameBytes()),
          AuthRoleAddResponse.getDefaultInstance());
    }
    if (request.hasAuthRoleDelete()) {
      return asAdmin(
          caller,
          () -> roles.delete(request.getAuthRoleDelete().getRoleBytes()),
          AuthRoleDeleteResponse.getDefaultInstance());
    }
    if (request.hasAuthRoleGrantPermission()) {
      return asAdmin(
          caller,
          () -> roles.grant(request.getAuthRoleGrantPermission()),
          AuthRoleGrantPermissionResponse.getDefaultInstance());
    }
    if (request.hasAuthRoleRevokePermission()) {
      var revoke = request.getAuthRoleRevokePermission();
      return asAdmin(
          caller,
          () -> roles.revoke(revoke.getRoleBytes(), revoke.getKey(), revoke.getRangeEnd()),
          AuthRoleRevokePermissionResponse.getDefaultInstance());
    }
    if (request.hasAuthRoleList()) {
      auth.access().checkAdmin(caller);
      return roles.list();
    }
    return null;
  }

  private Message asAdmin(Caller caller, Runnable change, Message response) {
    auth.access().checkAdmin(caller);
    change.run();
    return response;
  }
}
