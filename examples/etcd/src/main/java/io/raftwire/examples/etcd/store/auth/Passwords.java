// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.BCrypt.Version;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.Base64;

/** Hashes and verifies passwords in bcrypt's text format. Deliberately slow. */
public final class Passwords {

  /**
   * The cost for passwords that are in the log as plaintext, where a slow hash protects nothing.
   */
  private static final int MIN_COST = 4;

  private static final int MAX_BYTES = 72;

  private Passwords() {}

  /** Returns whether a password exceeds bcrypt's limit of 72 bytes. */
  public static boolean isTooLong(ByteString password) {
    return password.size() > MAX_BYTES;
  }

  /**
   * Hashes a password.
   *
   * @param cost the bcrypt cost factor; each increment doubles the time
   * @throws EtcdException if the password is longer than 72 bytes
   */
  public static ByteString hash(ByteString password, int cost) {
    if (password.size() > MAX_BYTES) {
      throw new EtcdException(EtcdError.NO_PASSWORD_USER);
    }
    return ByteString.copyFrom(
        BCrypt.with(Version.VERSION_2A, LongPasswordStrategies.none())
            .hash(cost, password.toByteArray()));
  }

  /** Returns whether a password matches a hash. No password matches a malformed hash. */
  static boolean match(ByteString password, ByteString hash) {
    try {
      return BCrypt.verifyer(Version.VERSION_2A, LongPasswordStrategies.none())
          .verify(password.toByteArray(), hash.toByteArray())
          .verified;
    } catch (IllegalArgumentException e) {
      return false; // A client can store any bytes as the hash.
    }
  }

  /**
   * Returns the hash to store for a request. Up to etcd 3.4, requests carry the plaintext password.
   */
  static ByteString stored(ByteString password, String hashed) {
    if (!password.isEmpty() && hashed.isEmpty()) {
      return hash(password, MIN_COST);
    }
    // Unlike Java's decoder, Go's skips line breaks and requires padding.
    String base64 = hashed.replace("\r", "").replace("\n", "");
    if (base64.length() % 4 != 0) {
      throw new EtcdException(EtcdError.NO_PASSWORD_USER);
    }
    try {
      return ByteString.copyFrom(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw new EtcdException(EtcdError.NO_PASSWORD_USER);
    }
  }
}
