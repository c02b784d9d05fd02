// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Issues and validates auth tokens. Thread-safe. */
interface Tokens {

  /**
   * Issues a token.
   *
   * @param prefix a random string, identical on all members
   * @param index the index of the entry that precedes the request
   * @param revision the auth revision
   */
  String assign(ByteString user, String prefix, long index, long revision);

  /**
   * Returns the caller that a token identifies; null if the token is invalid or expired.
   *
   * @param revision the current auth revision
   */
  @Nullable Caller caller(String token, long revision);

  /**
   * Returns the index that a member must have applied to recognize the token, unsigned; 0 if there
   * is none.
   */
  long index(String token);

  /** Invalidates a user's tokens, if the token type supports that. */
  void invalidate(ByteString user);

  /** Invalidates all tokens, if the token type supports that. */
  void invalidateAll();
}
