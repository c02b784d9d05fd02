// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.authpb.Permission;
import io.raftwire.examples.etcd.authpb.Role;
import io.raftwire.examples.etcd.authpb.User;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Checks permissions. Everything is permitted while auth is disabled. Each check throws an {@link
 * EtcdException} if access is denied. Thread-safe.
 */
public final class Access {

  static final ByteString ROOT = ByteString.copyFromUtf8("root");

  private final AuthTables tables;

  /**
   * The permission cache. Replaced on each change, so that a concurrent check cannot add stale
   * entries.
   */
  private volatile Map<ByteString, Ranges> ranges = new ConcurrentHashMap<>();

  Access(AuthTables tables) {
    this.tables = tables;
  }

  /** Invalidates the permission cache after users or roles have changed. */
  void changed() {
    ranges = new ConcurrentHashMap<>();
  }

  /** Checks that the caller may read the range. */
  public void checkRead(Caller caller, ByteString key, ByteString end) {
    check(caller, key, end, Permission.Type.READ);
  }

  /** Checks that the caller may put or delete keys in the range. */
  public void checkWrite(Caller caller, ByteString key, ByteString end) {
    check(caller, key, end, Permission.Type.WRITE);
  }

  private void check(Caller caller, ByteString key, ByteString end, Permission.Type type) {
    if (isUnrestricted(caller)) {
      return;
    }
    if (caller.revision() == 0) {
      throw new EtcdException(EtcdError.USER_EMPTY);
    }
    if (Long.compareUnsigned(caller.revision(), tables.revision()) < 0) {
      throw new EtcdException(EtcdError.AUTH_OLD_REVISION);
    }
    Map<ByteString, Ranges> current = ranges;
    Ranges permitted = current.get(caller.user());
    if (permitted == null) {
      User user = tables.user(caller.user());
      if (user == null) {
        throw new EtcdException(EtcdError.PERMISSION_DENIED);
      }
      permitted = rangesOf(user);
      current.put(caller.user(), permitted);
    }
    PermittedKeys wanted = type == Permission.Type.READ ? permitted.read : permitted.write;
    if (!permitted.root && !wanted.contain(key, end)) {
      throw new EtcdException(EtcdError.PERMISSION_DENIED);
    }
  }

  private boolean isUnrestricted(Caller caller) {
    return caller.trusted() || !tables.enabled();
  }

  private Ranges rangesOf(User user) {
    Ranges all = new Ranges(isRoot(user), new PermittedKeys(), new PermittedKeys());
    for (int i = 0; i < user.getRolesCount(); i++) {
      Role role = tables.role(user.getRolesBytes(i));
      if (role != null) {
        role.getKeyPermissionList().forEach(all::add);
      }
    }
    return all;
  }

  /** Checks that the caller is authenticated. */
  public void checkAuthenticated(Caller caller) {
    if (!isUnrestricted(caller) && caller.user().isEmpty()) {
      throw new EtcdException(EtcdError.USER_EMPTY);
    }
  }

  /** Checks that the caller may change users, roles and members. */
  public void checkAdmin(Caller caller) {
    if (isUnrestricted(caller)) {
      return;
    }
    checkAuthenticated(caller);
    User user = tables.user(caller.user());
    if (user == null) {
      throw new EtcdException(EtcdError.USER_NOT_FOUND);
    }
    if (!isRoot(user)) {
      throw new EtcdException(EtcdError.PERMISSION_DENIED);
    }
  }

  /** Returns whether {@link #checkAdmin} accepts the caller. */
  public boolean isAdmin(Caller caller) {
    if (isUnrestricted(caller)) {
      return true;
    }
    User user = tables.user(caller.user());
    return user != null && isRoot(user);
  }

  /** Checks that the caller may view a user. Users may always view themselves. */
  public void checkSeeUser(Caller caller, ByteString name) {
    if (!name.equals(caller.user())) {
      checkAdmin(caller);
    }
  }

  /** Checks that the caller may view a role. Users may always view their own roles. */
  public void checkSeeRole(Caller caller, ByteString name) {
    User user = tables.user(caller.user());
    if (user == null || !has(user, name)) {
      checkAdmin(caller);
    }
  }

  static boolean isRoot(User user) {
    return has(user, ROOT);
  }

  static boolean has(User user, ByteString role) {
    return user.getRolesList().asByteStringList().contains(role);
  }

  /** The merged permissions of one user. */
  private record Ranges(boolean root, PermittedKeys read, PermittedKeys write) {

    void add(Permission permission) {
      Permission.Type type = permission.getPermType();
      if (type == Permission.Type.READ || type == Permission.Type.READWRITE) {
        read.add(permission.getKey(), permission.getRangeEnd());
      }
      if (type == Permission.Type.WRITE || type == Permission.Type.READWRITE) {
        write.add(permission.getKey(), permission.getRangeEnd());
      }
    }
  }
}
