// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.authpb.Permission;
import io.raftwire.examples.etcd.authpb.Role;
import io.raftwire.examples.etcd.authpb.User;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGetResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthRoleListResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.protocol.GoSort;
import io.raftwire.examples.etcd.protocol.Quirk;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Manages roles and their permissions. Invalid requests throw an {@link EtcdException}. Only the
 * apply thread may modify roles; any thread may read.
 */
public final class Roles {

  /** The implicit permission of the root role, which is not stored. */
  private static final Permission ALL =
      Permission.newBuilder()
          .setPermType(Permission.Type.READWRITE)
          .setRangeEnd(ByteString.copyFrom(new byte[1]))
          .build();

  private final AuthTables tables;
  private final Runnable changed;
  private final Set<Quirk> quirks;

  Roles(AuthTables tables, Runnable changed, Set<Quirk> quirks) {
    this.tables = tables;
    this.quirks = quirks;
    this.changed = changed;
  }

  /** Adds a role without permissions. */
  public void add(ByteString name) {
    if (name.isEmpty()) {
      throw new EtcdException(EtcdError.ROLE_EMPTY);
    }
    if (tables.role(name) != null) {
      throw new EtcdException(EtcdError.ROLE_EXISTS);
    }
    save(Role.newBuilder().setName(name));
  }

  /**
   * Deletes a role and revokes it from all users. The root role cannot be deleted while auth is
   * enabled.
   */
  public void delete(ByteString name) {
    if (tables.enabled() && name.equals(Access.ROOT)) {
      throw new EtcdException(EtcdError.INVALID_AUTH_MGMT);
    }
    existing(name);
    tables.deleteRole(name);
    for (User user : tables.users()) {
      if (Access.has(user, name)) {
        tables.put(Users.without(user, name).build());
      }
    }
    changed.run();
  }

  /** Grants a role permission on a range, or changes the type of an existing permission. */
  public void grant(AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw new EtcdException(EtcdError.PERMISSION_NOT_GIVEN);
    }
    Permission permission = request.getPerm();
    if (!quirks.contains(Quirk.EMPTY_RANGES)
        && !KeyRanges.isValid(permission.getKey(), permission.getRangeEnd())) {
      throw new EtcdException(EtcdError.INVALID_AUTH_MGMT);
    }
    Role role = existing(request.getNameBytes());
    List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
    int first = 0;
    while (first < permissions.size() && compare(permissions.get(first), permission) < 0) {
      first++;
    }
    // etcd only checks the first range with this key, and so may add a duplicate of a later one.
    if (first < permissions.size() && isSame(permissions.get(first), permission)) {
      permissions.set(first, permission);
    } else {
      // etcd sorts by key only.
      permissions.add(permission);
      GoSort.sort(permissions, Roles::compare);
    }
    save(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions));
  }

  private static int compare(Permission one, Permission other) {
    return KeyRanges.BYTES.compare(one.getKey(), other.getKey());
  }

  private static boolean isSame(Permission one, Permission other) {
    return one.getKey().equals(other.getKey()) && one.getRangeEnd().equals(other.getRangeEnd());
  }

  /** Revokes a role's permission on a range. */
  public void revoke(ByteString name, ByteString key, ByteString end) {
    Role role = existing(name);
    Permission range = Permission.newBuilder().setKey(key).setRangeEnd(end).build();
    List<Permission> permissions = new ArrayList<>(role.getKeyPermissionList());
    if (!permissions.removeIf(permission -> isSame(permission, range))) {
      throw new EtcdException(EtcdError.PERMISSION_NOT_GRANTED);
    }
    save(role.toBuilder().clearKeyPermission().addAllKeyPermission(permissions));
  }

  /** Returns the permissions of a role. */
  public AuthRoleGetResponse get(ByteString name) {
    Role role = existing(name);
    return AuthRoleGetResponse.newBuilder()
        .addAllPerm(name.equals(Access.ROOT) ? List.of(ALL) : role.getKeyPermissionList())
        .build();
  }

  /** Returns the names of all roles. */
  public AuthRoleListResponse list() {
    AuthRoleListResponse.Builder names = AuthRoleListResponse.newBuilder();
    tables.roles().forEach(role -> names.addRolesBytes(role.getName()));
    return names.build();
  }

  private Role existing(ByteString name) {
    Role role = tables.role(name);
    if (role == null) {
      throw new EtcdException(EtcdError.ROLE_NOT_FOUND);
    }
    return role;
  }

  private void save(Role.Builder role) {
    tables.put(role.build());
    changed.run();
  }
}
