// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;

/**
 * The identity that issued a request.
 *
 * @param user the user name; empty for an unauthenticated caller
 * @param revision the auth revision when the request was accepted; 0 for an unauthenticated caller
 * @param trusted whether permission checks are skipped
 */
public record Caller(ByteString user, long revision, boolean trusted) {

  /** An unauthenticated caller. */
  public static final Caller ANONYMOUS = new Caller(ByteString.EMPTY, 0);

  /** Creates a caller that is subject to permission checks. */
  public Caller(ByteString user, long revision) {
    this(user, revision, false);
  }
}
