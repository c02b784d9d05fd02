// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.client;

import com.google.protobuf.ByteString;
import io.raftwire.internal.Digests;

/**
 * A hash of a whole state, by which members find out whether their states are equal. It detects
 * accidents, and need not be cryptographic.
 *
 * @param scheme identifies how the hash is computed. Only digests of one scheme are compared, so a
 *     release that gives an equal state another hash must use another scheme.
 * @param hash equal for equal states, on any machine and in any process. So it must not depend on
 *     the order of a {@code HashMap}, or on the {@code hashCode} of an enum or an array.
 */
public record StateDigest(long scheme, long hash) {

  /** Returns a digest of the scheme 0. */
  public static StateDigest of(long hash) {
    return new StateDigest(0, hash);
  }

  /** Returns a digest of the scheme 0, whose hash is the start of the bytes' SHA-256. */
  public static StateDigest of(ByteString bytes) {
    return of(Digests.of(bytes).asReadOnlyByteBuffer().getLong());
  }
}
