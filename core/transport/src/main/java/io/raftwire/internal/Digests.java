// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.internal;

import com.google.protobuf.ByteString;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Cryptographic digests, for bytes that a client chooses. */
public final class Digests {

  private static final int BYTES = 16;

  private Digests() {}

  /** Returns the first 16 bytes of the SHA-256 digest. */
  public static ByteString of(ByteString bytes) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      bytes.asReadOnlyByteBufferList().forEach(sha::update);
      return ByteString.copyFrom(sha.digest(), 0, BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
