// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.backend;

/** The buckets of the backend, named as in etcd's database file (schema/bucket.go). */
public enum Bucket {
  KEY("key"),
  META("meta"),
  LEASE("lease"),
  ALARM("alarm"),
  CLUSTER("cluster"),
  MEMBERS("members"),
  MEMBERS_REMOVED("members_removed"),
  AUTH("auth"),
  AUTH_USERS("authUsers"),
  AUTH_ROLES("authRoles");

  private final String label;

  Bucket(String label) {
    this.label = label;
  }

  /** Returns the bucket's name in etcd's database file. */
  public String label() {
    return label;
  }
}
