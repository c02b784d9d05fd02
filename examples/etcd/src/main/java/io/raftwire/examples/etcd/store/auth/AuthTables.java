// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.authpb.Role;
import io.raftwire.examples.etcd.authpb.User;
import io.raftwire.examples.etcd.protocol.Messages;
import io.raftwire.examples.etcd.store.backend.Backend;
import io.raftwire.examples.etcd.store.backend.Bucket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Persists users and roles in etcd's schema (storage/schema/auth*.go). Only one thread may write.
 */
final class AuthTables {

  private static final ByteString ENABLED = ByteString.copyFromUtf8("authEnabled");
  private static final ByteString REVISION = ByteString.copyFromUtf8("authRevision");
  private static final ByteString YES = ByteString.copyFrom(new byte[] {1});
  private static final ByteString NO = ByteString.copyFrom(new byte[] {0});

  private final Backend backend;
  private volatile boolean enabled;
  private volatile long revision;

  AuthTables(Backend backend) {
    this.backend = backend;
    this.enabled = YES.equals(backend.get(Bucket.AUTH, ENABLED));
    ByteString stored = backend.get(Bucket.AUTH, REVISION);
    if (stored == null) {
      nextRevision();
    } else {
      revision = stored.asReadOnlyByteBuffer().getLong();
    }
  }

  boolean enabled() {
    return enabled;
  }

  void enable(boolean on) {
    backend.put(Bucket.AUTH, ENABLED, on ? YES : NO);
    enabled = on;
  }

  /**
   * Returns the number of changes so far, which reveals whether a request was authorized against
   * stale permissions.
   */
  long revision() {
    return revision;
  }

  void nextRevision() {
    long next = revision + 1;
    backend.put(
        Bucket.AUTH,
        REVISION,
        ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, next)));
    revision = next;
  }

  @Nullable User user(ByteString name) {
    ByteString value = backend.get(Bucket.AUTH_USERS, name);
    return value == null ? null : read(value, User.getDefaultInstance());
  }

  List<User> users() {
    return all(Bucket.AUTH_USERS, User.getDefaultInstance());
  }

  void put(User user) {
    backend.put(Bucket.AUTH_USERS, user.getName(), user.toByteString());
  }

  void deleteUser(ByteString name) {
    backend.delete(Bucket.AUTH_USERS, name);
  }

  @Nullable Role role(ByteString name) {
    ByteString value = backend.get(Bucket.AUTH_ROLES, name);
    return value == null ? null : read(value, Role.getDefaultInstance());
  }

  List<Role> roles() {
    return all(Bucket.AUTH_ROLES, Role.getDefaultInstance());
  }

  void put(Role role) {
    backend.put(Bucket.AUTH_ROLES, role.getName(), role.toByteString());
  }

  void deleteRole(ByteString name) {
    backend.delete(Bucket.AUTH_ROLES, name);
  }

  private <T extends Message> List<T> all(Bucket bucket, T type) {
    List<T> all = new ArrayList<>();
    backend.scan(bucket, ByteString.EMPTY, null, (key, value) -> all.add(read(value, type)));
    return all;
  }

  private static <T extends Message> T read(ByteString value, T type) {
    try {
      return Messages.parseStored(type, value);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("A stored user or role cannot be read", e);
    }
  }
}
