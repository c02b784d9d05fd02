// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.examples.etcd.store.auth.AuthSettings;
import io.raftwire.examples.etcd.store.auth.JwtKeys;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The type of a cluster's auth tokens, etcd's {@code --auth-token}. */
public final class AuthTokens {

  /** etcd's default: simple tokens that expire 5 minutes after their last use. */
  public static final AuthTokens DEFAULT = simple(AuthSettings.DEFAULT.tokenTtl());

  private final AuthSettings settings;

  private AuthTokens(@Nullable JwtKeys jwt, Duration ttl) {
    this.settings = new AuthSettings(jwt, ttl, AuthSettings.DEFAULT.bcryptCost());
  }

  /** Returns simple tokens, whose positive TTL counts from their last use. */
  public static AuthTokens simple(Duration ttl) {
    return new AuthTokens(null, ttl);
  }

  /**
   * Returns JSON Web Tokens, reading the keys from PEM files. Blocks.
   *
   * @param method the signing method, such as {@code RS256}
   * @param publicKey a public key or a certificate; null to derive it from the private key
   * @param privateKey null to only verify tokens. For {@code HS…}, any file that holds the secret
   * @throws IllegalArgumentException if the method or a key is invalid, or the TTL is not positive
   */
  public static AuthTokens jwt(
      String method, @Nullable Path publicKey, @Nullable Path privateKey, Duration ttl) {
    return new AuthTokens(JwtKeys.read(method, publicKey, privateKey), ttl);
  }

  AuthSettings settings(int bcryptCost) {
    return new AuthSettings(settings.jwt(), settings.tokenTtl(), bcryptCost);
  }
}
