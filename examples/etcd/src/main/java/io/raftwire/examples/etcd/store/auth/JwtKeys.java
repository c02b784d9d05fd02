// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSSignerOption;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.crypto.opts.AllowWeakRSAKey;
import io.raftwire.http.tls.internal.Pem;
import io.raftwire.http.tls.internal.PemFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys and the algorithm that sign and verify JSON Web Tokens (RFC 7518). Thread-safe. */
public final class JwtKeys {

  private static final Pattern METHOD = Pattern.compile("(HS|RS|PS|ES)(256|384|512)|EdDSA");

  /** The smallest block size of the HMAC hashes, and the longest secret that Nimbus requires. */
  private static final int SECRET_BYTES = 64;

  private final JWSAlgorithm algorithm;
  private final @Nullable JWSSigner signer;
  private final JWSVerifier verifier;

  private JwtKeys(JWSAlgorithm algorithm, @Nullable JWSSigner signer, JWSVerifier verifier) {
    this.algorithm = algorithm;
    this.signer = signer;
    this.verifier = verifier;
  }

  /**
   * Reads the keys from PEM files (etcd's auth/options.go). Blocks.
   *
   * @param method the signing method, such as {@code RS256}
   * @param publicKey a public key or a certificate; null to derive it from the private key
   * @param privateKey null for a member that only verifies tokens. For {@code HS…}, any file that
   *     holds the secret
   * @throws IllegalArgumentException if the method or a key is invalid
   */
  public static JwtKeys read(String method, @Nullable Path publicKey, @Nullable Path privateKey) {
    if (!METHOD.matcher(method).matches()) {
      throw new IllegalArgumentException(
          "sign-method=" + method + " (expected: such as RS256, PS256, ES256, EdDSA or HS256)");
    }
    JWSAlgorithm algorithm = JWSAlgorithm.parse(method);
    String files = publicKey != null ? "pub-key=" + publicKey : "priv-key=" + privateKey;
    try {
      if (method.startsWith("HS")) {
        byte[] secret = secret(privateKey);
        return new JwtKeys(algorithm, new MACSigner(secret), new MACVerifier(secret));
      }
      if (publicKey != null) {
        PublicKey key = Pem.publicKey(PemFile.read("pub-key", publicKey));
        return of(
            algorithm,
            key,
            privateKey == null ? null : Pem.privateKey(PemFile.read("priv-key", privateKey), key));
      }
      if (privateKey == null) {
        throw new IllegalArgumentException(
            "pub-key=, priv-key= (expected: at least one file, as " + method + " needs it)");
      }
      PrivateKey key = Pem.privateKey(PemFile.read("priv-key", privateKey), null);
      return of(algorithm, publicKey(key), key);
    } catch (JOSEException | GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException(
          "%s: %s (expected: a key for %s)".formatted(files, e.getMessage(), method), e);
    }
  }

  private static JwtKeys of(JWSAlgorithm algorithm, PublicKey verifying, @Nullable PrivateKey key)
      throws JOSEException {
    JwtKeys keys;
    if (verifying instanceof RSAPublicKey rsa) {
      // etcd accepts keys of less than 2048 bits.
      Set<JWSSignerOption> options = Set.of(AllowWeakRSAKey.getInstance());
      JWSSigner signer = key == null ? null : new RSASSASigner(key, options);
      keys = new JwtKeys(algorithm, signer, new RSASSAVerifier(rsa));
    } else if (verifying instanceof ECPublicKey ec) {
      JWSSigner signer = key == null ? null : new ECDSASigner((ECPrivateKey) key);
      keys = new JwtKeys(algorithm, signer, new ECDSAVerifier(ec));
    } else {
      JdkEd25519 both = new JdkEd25519(verifying, key);
      keys = new JwtKeys(algorithm, key == null ? null : both, both);
    }
    if (!keys.verifier.supportedJWSAlgorithms().contains(algorithm)) {
      throw new JOSEException(verifying.getAlgorithm() + " key of another type or curve");
    }
    // A login is signed when it is applied, so a key that cannot sign would stop every member.
    if (keys.signer != null) {
      keys.signer.sign(new JWSHeader(algorithm), new byte[1]);
    }
    return keys;
  }

  private static PublicKey publicKey(PrivateKey key) throws GeneralSecurityException, IOException {
    try {
      return PublicKeys.of(key);
    } catch (NoClassDefFoundError e) {
      throw new IllegalArgumentException(
          "pub-key= (expected: a file, or Bouncy Castle's bcprov on the class path)", e);
    }
  }

  /**
   * Reads a secret. etcd accepts shorter ones than Nimbus; padding them with zeros is what HMAC
   * does anyway (RFC 2104).
   */
  private static byte[] secret(@Nullable Path file) {
    try {
      byte[] secret = file == null ? new byte[0] : Files.readAllBytes(file);
      if (secret.length > 0) {
        return Arrays.copyOf(secret, Math.max(secret.length, SECRET_BYTES));
      }
    } catch (IOException e) {
      throw new IllegalArgumentException("priv-key=" + file + " (expected: a readable file)", e);
    }
    throw new IllegalArgumentException("priv-key=" + file + " (expected: a file with a secret)");
  }

  JWSAlgorithm algorithm() {
    return algorithm;
  }

  /** Returns null if there is no private key. */
  @Nullable JWSSigner signer() {
    return signer;
  }

  JWSVerifier verifier() {
    return verifier;
  }
}
