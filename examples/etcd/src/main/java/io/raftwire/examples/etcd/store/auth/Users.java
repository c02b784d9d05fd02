// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.authpb.User;
import io.raftwire.examples.etcd.authpb.UserAddOptions;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserAddRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserChangePasswordRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserGetResponse;
import io.raftwire.examples.etcd.etcdserverpb.AuthUserListResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.ArrayList;
import java.util.List;

/**
 * Manages users and their roles. Invalid requests throw an {@link EtcdException}. Only the apply
 * thread may modify users; any thread may read.
 */
public final class Users {

  private final AuthTables tables;
  private final Runnable changed;
  private final Tokens tokens;

  Users(AuthTables tables, Runnable changed, Tokens tokens) {
    this.tables = tables;
    this.changed = changed;
    this.tokens = tokens;
  }

  /** Adds a user, without roles. */
  public void add(AuthUserAddRequest request) {
    ByteString name = request.getNameBytes();
    if (name.isEmpty()) {
      throw new EtcdException(EtcdError.USER_EMPTY);
    }
    if (tables.user(name) != null) {
      throw new EtcdException(EtcdError.USER_EXISTS);
    }
    UserAddOptions options = request.getOptions();
    User.Builder user = User.newBuilder().setName(name).setOptions(options);
    if (!options.getNoPassword()) {
      user.setPassword(Passwords.stored(request.getPasswordBytes(), request.getHashedPassword()));
    }
    save(user);
  }

  /** Deletes a user. The root user cannot be deleted while auth is enabled. */
  public void delete(ByteString name) {
    if (tables.enabled() && name.equals(Access.ROOT)) {
      throw new EtcdException(EtcdError.INVALID_AUTH_MGMT);
    }
    existing(name);
    tables.deleteUser(name);
    changed.run();
    tokens.invalidate(name);
  }

  /** Changes a user's password and invalidates the user's tokens. */
  public void changePassword(AuthUserChangePasswordRequest request) {
    User.Builder user = existing(request.getNameBytes()).toBuilder().clearPassword();
    if (!user.getOptions().getNoPassword()) {
      user.setPassword(Passwords.stored(request.getPasswordBytes(), request.getHashedPassword()));
    }
    save(user);
    tokens.invalidate(user.getName());
  }

  /** Grants a role to a user. Does nothing if the user already has it. */
  public void grantRole(ByteString name, ByteString role) {
    User user = existing(name);
    if (!role.equals(Access.ROOT) && tables.role(role) == null) {
      throw new EtcdException(EtcdError.ROLE_NOT_FOUND);
    }
    if (!Access.has(user, role)) {
      List<ByteString> roles = new ArrayList<>(user.getRolesList().asByteStringList());
      roles.add(role);
      roles.sort(KeyRanges.BYTES);
      save(withRoles(user, roles));
    }
  }

  /** Revokes a role from a user. The root user cannot lose the root role while auth is enabled. */
  public void revokeRole(ByteString name, ByteString role) {
    if (tables.enabled() && name.equals(Access.ROOT) && role.equals(Access.ROOT)) {
      throw new EtcdException(EtcdError.INVALID_AUTH_MGMT);
    }
    User user = existing(name);
    if (!Access.has(user, role)) {
      throw new EtcdException(EtcdError.ROLE_NOT_GRANTED);
    }
    save(without(user, role));
  }

  /** Returns the roles of a user. */
  public AuthUserGetResponse get(ByteString name) {
    return AuthUserGetResponse.newBuilder().addAllRoles(existing(name).getRolesList()).build();
  }

  /** Returns the names of all users. */
  public AuthUserListResponse list() {
    AuthUserListResponse.Builder names = AuthUserListResponse.newBuilder();
    tables.users().forEach(user -> names.addUsersBytes(user.getName()));
    return names.build();
  }

  static User.Builder without(User user, ByteString role) {
    List<ByteString> roles = new ArrayList<>(user.getRolesList().asByteStringList());
    roles.remove(role);
    return withRoles(user, roles);
  }

  private static User.Builder withRoles(User user, List<ByteString> roles) {
    User.Builder changed = user.toBuilder().clearRoles();
    roles.forEach(changed::addRolesBytes);
    return changed;
  }

  private User existing(ByteString name) {
    User user = tables.user(name);
    if (user == null) {
      throw new EtcdException(EtcdError.USER_NOT_FOUND);
    }
    return user;
  }

  private void save(User.Builder user) {
    tables.put(user.build());
    changed.run();
  }
}
