// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.protocol;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The errors with which etcd rejects a request, each with the message and gRPC status that its
 * clients expect (api/v3rpc/rpctypes/error.go).
 */
public enum EtcdError {
  EMPTY_KEY(Status.INVALID_ARGUMENT, "key is not provided"),
  KEY_NOT_FOUND(Status.INVALID_ARGUMENT, "key not found"),
  VALUE_PROVIDED(Status.INVALID_ARGUMENT, "value is provided"),
  LEASE_PROVIDED(Status.INVALID_ARGUMENT, "lease is provided"),
  TOO_MANY_OPS(Status.INVALID_ARGUMENT, "too many operations in txn request"),
  DUPLICATE_KEY(Status.INVALID_ARGUMENT, "duplicate key given in txn request"),
  INVALID_SORT_OPTION(Status.INVALID_ARGUMENT, "invalid sort option"),
  COMPACTED(Status.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
  FUTURE_REVISION(Status.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
  NO_SPACE(Status.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
  LEASE_NOT_FOUND(Status.NOT_FOUND, "requested lease not found"),
  LEASE_EXISTS(Status.FAILED_PRECONDITION, "lease already exists"),
  LEASE_TTL_TOO_LARGE(Status.OUT_OF_RANGE, "too large lease TTL"),
  MEMBER_EXISTS(Status.FAILED_PRECONDITION, "member ID already exist"),
  PEER_URL_EXISTS(Status.FAILED_PRECONDITION, "Peer URLs already exists"),
  MEMBER_NOT_ENOUGH_STARTED(
      Status.FAILED_PRECONDITION, "re-configuration failed due to not enough started members"),
  MEMBER_BAD_URLS(Status.INVALID_ARGUMENT, "given member URLs are invalid"),
  MEMBER_NOT_FOUND(Status.NOT_FOUND, "member not found"),
  MEMBER_NOT_LEARNER(Status.FAILED_PRECONDITION, "can only promote a learner member"),
  LEARNER_NOT_READY(
      Status.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader"),
  TOO_MANY_LEARNERS(Status.FAILED_PRECONDITION, "too many learner members in cluster"),
  REQUEST_TOO_LARGE(Status.INVALID_ARGUMENT, "request is too large"),
  REQUEST_TOO_MANY_REQUESTS(Status.RESOURCE_EXHAUSTED, "too many requests"),
  NO_ROOT_USER(Status.FAILED_PRECONDITION, "root user does not exist"),
  NO_ROOT_ROLE(Status.FAILED_PRECONDITION, "root user does not have root role"),
  USER_EXISTS(Status.FAILED_PRECONDITION, "user name already exists"),
  USER_EMPTY(Status.INVALID_ARGUMENT, "user name is empty"),
  USER_NOT_FOUND(Status.FAILED_PRECONDITION, "user name not found"),
  ROLE_EXISTS(Status.FAILED_PRECONDITION, "role name already exists"),
  ROLE_NOT_FOUND(Status.FAILED_PRECONDITION, "role name not found"),
  ROLE_EMPTY(Status.INVALID_ARGUMENT, "role name is empty"),
  AUTH_FAILED(Status.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
  PERMISSION_NOT_GIVEN(Status.INVALID_ARGUMENT, "permission not given"),
  PERMISSION_DENIED(Status.PERMISSION_DENIED, "permission denied"),
  ROLE_NOT_GRANTED(Status.FAILED_PRECONDITION, "role is not granted to the user"),
  PERMISSION_NOT_GRANTED(Status.FAILED_PRECONDITION, "permission is not granted to the role"),
  AUTH_NOT_ENABLED(Status.FAILED_PRECONDITION, "authentication is not enabled"),
  INVALID_AUTH_TOKEN(Status.UNAUTHENTICATED, "invalid auth token"),
  INVALID_AUTH_MGMT(Status.INVALID_ARGUMENT, "invalid auth management"),
  AUTH_OLD_REVISION(Status.INVALID_ARGUMENT, "revision of auth store is old"),
  NO_LEADER(Status.UNAVAILABLE, "no leader"),
  NOT_LEADER(Status.FAILED_PRECONDITION, "not leader"),
  LEADER_CHANGED(Status.UNAVAILABLE, "leader changed"),
  STOPPED(Status.UNAVAILABLE, "server stopped"),
  TIMEOUT(Status.UNAVAILABLE, "request timed out"),
  TIMEOUT_DUE_TO_LEADER_FAIL(
      Status.UNAVAILABLE, "request timed out, possibly due to previous leader failure"),
  UNHEALTHY(Status.UNAVAILABLE, "unhealthy cluster"),
  CORRUPT(Status.DATA_LOSS, "corrupt cluster"),
  NOT_SUPPORTED_FOR_LEARNER(Status.FAILED_PRECONDITION, "rpc not supported for learner"),
  BAD_LEADER_TRANSFEREE(Status.FAILED_PRECONDITION, "bad leader transferee"),
  WRONG_DOWNGRADE_VERSION_FORMAT(Status.INVALID_ARGUMENT, "wrong downgrade target version format"),
  INVALID_DOWNGRADE_TARGET_VERSION(Status.INVALID_ARGUMENT, "invalid downgrade target version"),
  CLUSTER_VERSION_UNAVAILABLE(
      Status.FAILED_PRECONDITION, "cluster version not found during downgrade"),
  DOWNGRADE_IN_PROCESS(Status.FAILED_PRECONDITION, "cluster has a downgrade job in progress"),
  CANCELED(Status.CANCELED, "request canceled"),
  DEADLINE_EXCEEDED(Status.DEADLINE_EXCEEDED, "context deadline exceeded"),
  // Not an etcd error: etcd's members panic.
  NAME_TOO_LONG(Status.INVALID_ARGUMENT, "user or role name is longer than 32768 bytes"),
  // Not an etcd error: etcd's members keep allocating until they run out of memory.
  RESPONSE_TOO_LARGE(
      Status.RESOURCE_EXHAUSTED, "the request was applied, but its response is too large"),
  // These have no "etcdserver: " prefix, since etcd does not map them to a gRPC status.
  INVALID_UTF8(Status.UNKNOWN, "string field contains invalid UTF-8"),
  NO_PASSWORD_USER(
      Status.UNKNOWN, "auth: authentication failed, password was given for no password user"),
  VERIFY_ONLY(Status.UNKNOWN, "auth: token signing attempted with verify-only key");

  private final Status status;
  private final String text;

  EtcdError(Status status, String text) {
    this.status = status;
    this.text = status == Status.UNKNOWN ? text : "etcdserver: " + text;
  }

  /** Returns the gRPC status. */
  public Status status() {
    return status;
  }

  /** Returns the status message. */
  public String text() {
    return text;
  }

  /** Returns the status and message as grpc-go formats them. */
  public String goText() {
    return "rpc error: code = " + status.goName() + " desc = " + text;
  }

  /** The gRPC statuses in use here. */
  public enum Status {
    CANCELED(1),
    UNKNOWN(2),
    INVALID_ARGUMENT(3),
    DEADLINE_EXCEEDED(4),
    NOT_FOUND(5),
    PERMISSION_DENIED(7),
    RESOURCE_EXHAUSTED(8),
    FAILED_PRECONDITION(9),
    OUT_OF_RANGE(11),
    UNIMPLEMENTED(12),
    INTERNAL(13),
    UNAVAILABLE(14),
    DATA_LOSS(15),
    UNAUTHENTICATED(16);

    private final int number;

    Status(int number) {
      this.number = number;
    }

    /** Returns the numeric code sent in {@code grpc-status}. */
    public int number() {
      return number;
    }

    /** Returns the name as Go spells it, such as PermissionDenied for PERMISSION_DENIED. */
    public String goName() {
      return Arrays.stream(name().split("_", -1))
          .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
          .collect(Collectors.joining());
    }
  }
}
