// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.google.protobuf.ByteString;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * JSON Web Tokens (RFC 7519) that carry a user name and an auth revision (etcd's auth/jwt.go). A
 * token is valid on every member that has the keys, regardless of which member signed it, until it
 * expires or the auth revision changes.
 */
final class JwtTokens implements Tokens {

  private static final Pattern COMPACT = Pattern.compile("[\\w-]++\\.[\\w-]++\\.[\\w-]++");

  private final JwtKeys keys;
  private final Duration ttl;
  private final InstantSource clock;

  JwtTokens(JwtKeys keys, Duration ttl, InstantSource clock) {
    this.keys = keys;
    this.ttl = ttl;
    this.clock = clock;
  }

  @Override
  public String assign(ByteString user, String prefix, long index, long revision) {
    JWSSigner signer = keys.signer();
    if (signer == null) {
      throw new EtcdException(EtcdError.VERIFY_ONLY);
    }
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(keys.algorithm()).type(JOSEObjectType.JWT).build(),
            new JWTClaimsSet.Builder()
                .claim("exp", clock.instant().plus(ttl).getEpochSecond())
                .claim("revision", revision)
                .claim("username", user.toStringUtf8())
                .build());
    try {
      token.sign(signer);
    } catch (JOSEException e) {
      throw new IllegalStateException("failed to sign token: " + e.getMessage(), e);
    }
    return token.serialize();
  }

  @Override
  public @Nullable Caller caller(String text, long revision) {
    // Nimbus skips characters that are not base64url, which etcd refuses.
    if (!COMPACT.matcher(text).matches()) {
      return null;
    }
    try {
      SignedJWT token = SignedJWT.parse(text);
      if (!token.getHeader().getAlgorithm().equals(keys.algorithm())
          || !token.verify(keys.verifier())) {
        return null;
      }
      JWTClaimsSet claims = token.getJWTClaimsSet();
      String user = claims.getStringClaim("username");
      Long signedRevision = claims.getLongClaim("revision");
      return isWithinValidity(claims) && user != null && signedRevision != null
          ? new Caller(ByteString.copyFromUtf8(user), signedRevision)
          : null;
    } catch (ParseException | JOSEException | RuntimeException e) {
      return null; // Nimbus throws unchecked exceptions for some malformed headers.
    }
  }

  /** Checks the {@code exp} and {@code nbf} claims, both of which are optional. */
  private boolean isWithinValidity(JWTClaimsSet claims) {
    Instant now = clock.instant();
    return (claims.getExpirationTime() == null
            || now.isBefore(claims.getExpirationTime().toInstant()))
        && (claims.getNotBeforeTime() == null
            || !now.isBefore(claims.getNotBeforeTime().toInstant()));
  }

  @Override
  public long index(String token) {
    return 0;
  }

  /** Does nothing: any change to a user invalidates all tokens through the auth revision. */
  @Override
  public void invalidate(ByteString user) {}

  @Override
  public void invalidateAll() {}
}
