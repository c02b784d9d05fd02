// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftwire.http.tls.internal.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.spec.ECFieldFp;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.EllipticCurve;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.KDF;
import javax.crypto.KeyAgreement;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManagerFactory;
import javax.security.auth.x500.X500Principal;

/**
 * The certificate authority that every holder of a secret derives from it.
 *
 * <p>Members of different releases must derive the same name and key, so the derivation is frozen.
 * That rules out a seeded key generator, whose use of its random bytes a provider may change. The
 * curve is P-256, because the JDK offers no way from an Ed25519 private key to its public key.
 */
final class SecretAuthority {

  /** A new key, and its certificate. */
  record Issued(PrivateKey key, X509Certificate certificate) {
    KeyManagerFactory keyManagers() throws GeneralSecurityException, IOException {
      return Pem.keyManagers(new PrivateKeyEntry(key, new X509Certificate[] {certificate}));
    }
  }

  private static final ECGenParameterSpec P256 = new ECGenParameterSpec("secp256r1");
  private static final String NAME_PREFIX = "CN=Raftwire secret ";
  private static final X500Principal HOLDER = new X500Principal("CN=Raftwire");

  private final CertificateWriter writer;
  private final X509Certificate certificate;
  private final SecretProof proof;

  SecretAuthority(byte[] secret) throws GeneralSecurityException {
    AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
    named.init(P256);
    ECParameterSpec curve = named.getParameterSpec(ECParameterSpec.class);
    // FIPS 186-5, A.2.1: with at least 64 extra bits, the bias of the remainder is negligible.
    BigInteger bits = new BigInteger(1, hkdf(secret, "raftwire peer ca p256 v1", 48));
    BigInteger scalar = bits.mod(curve.getOrder().subtract(BigInteger.ONE)).add(BigInteger.ONE);
    PrivateKey key =
        KeyFactory.getInstance("EC").generatePrivate(new ECPrivateKeySpec(scalar, curve));
    byte[] fingerprint = hkdf(secret, "raftwire peer ca name v1", 4);
    X500Principal name = new X500Principal(NAME_PREFIX + HexFormat.of().formatHex(fingerprint));
    this.writer = new CertificateWriter(name, key, fingerprint);
    this.proof =
        new SecretProof(new SecretKeySpec(hkdf(secret, "raftwire proof v1", 32), "HmacSHA256"));
    this.certificate = selfSigned(writer, publicKeyCandidates(key, curve));
  }

  /**
   * Returns the eight hexadecimal digits by which logs name a secret, for each of the certificates
   * that a secret has issued.
   */
  static List<String> fingerprints(List<X509Certificate> certificates) {
    return certificates.stream()
        .map(certificate -> certificate.getIssuerX500Principal().getName())
        .filter(issuer -> issuer.matches(NAME_PREFIX + "[0-9a-f]{8}"))
        .map(issuer -> issuer.substring(NAME_PREFIX.length()))
        .toList();
  }

  X509Certificate certificate() {
    return certificate;
  }

  SecretProof proof() {
    return proof;
  }

  /** Issues a certificate for a new key, which is valid for the given names and addresses. */
  Issued issue(List<String> hosts) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(P256);
    KeyPair pair = generator.generateKeyPair();
    return new Issued(pair.getPrivate(), writer.leaf(HOLDER, pair.getPublic(), hosts));
  }

  /** RFC 5869 with SHA-256, and without a salt. */
  private static byte[] hkdf(byte[] secret, String info, int length)
      throws GeneralSecurityException {
    return KDF.getInstance("HKDF-SHA256")
        .deriveData(
            HKDFParameterSpec.ofExtract()
                .addIKM(secret)
                .thenExpand(info.getBytes(US_ASCII), length));
  }

  /**
   * The JDK cannot compute a public key, but ECDH with the generator yields its x coordinate (SEC
   * 1, 3.3.1). Two points have that coordinate (2.3.4). From there on, all numbers are public.
   */
  private static List<PublicKey> publicKeyCandidates(PrivateKey key, ECParameterSpec parameters)
      throws GeneralSecurityException {
    KeyFactory keys = KeyFactory.getInstance("EC");
    KeyAgreement ecdh = KeyAgreement.getInstance("ECDH");
    ecdh.init(key);
    ecdh.doPhase(
        keys.generatePublic(new ECPublicKeySpec(parameters.getGenerator(), parameters)), true);
    BigInteger x = new BigInteger(1, ecdh.generateSecret());
    EllipticCurve curve = parameters.getCurve();
    BigInteger p = ((ECFieldFp) curve.getField()).getP();
    BigInteger square = x.pow(3).add(curve.getA().multiply(x)).add(curve.getB());
    // This power is a square root, because p mod 4 is 3.
    BigInteger y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p);
    return List.of(
        keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), parameters)),
        keys.generatePublic(new ECPublicKeySpec(new ECPoint(x, p.subtract(y)), parameters)));
  }

  /** Returns the certificate of the candidate that verifies the writer's signature. */
  private static X509Certificate selfSigned(CertificateWriter writer, List<PublicKey> candidates)
      throws GeneralSecurityException {
    KeyException failure = new KeyException("no public key matches the private key");
    for (PublicKey candidate : candidates) {
      X509Certificate certificate = writer.authority(candidate);
      try {
        certificate.verify(candidate);
        return certificate;
      } catch (SignatureException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }
}
