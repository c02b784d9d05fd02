// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Parses unencrypted RSA, EC or EdDSA keys. The content decides the format, not the label. Every
 * error is an {@link IllegalArgumentException} that names the file.
 */
public final class Pem {

  // The contents of algorithm identifiers (RFC 3279). The curve follows the EC identifier.
  private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

  private Pem() {}

  /** Returns key managers that present the entry's chain. */
  public static KeyManagerFactory keyManagers(PrivateKeyEntry entry)
      throws GeneralSecurityException, IOException {
    // Netty's own store for a server is PKCS12. That refuses a chain that is not in order, and
    // derives a key from its empty password with 10,000 hashes.
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("key", entry.getPrivateKey(), new char[0], entry.getCertificateChain());
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, new char[0]);
    return factory;
  }

  /**
   * Finds the first certificate whose private key is among the keys. Its chain continues with all
   * the others in the order of the file, from which a peer builds the path to its CA.
   */
  public static PrivateKeyEntry keyAndChain(PemFile certificates, PemFile keys) {
    X509Certificate[] all = certificates.certificates();
    try {
      List<PrivateKey> candidates = privateKeys(keys);
      for (X509Certificate leaf : all) {
        for (PrivateKey key : candidates) {
          if (isKeyPair(key, leaf.getPublicKey())) {
            Stream<X509Certificate> chain = Stream.concat(Stream.of(leaf), Stream.of(all));
            return new PrivateKeyEntry(key, chain.distinct().toArray(X509Certificate[]::new));
          }
        }
      }
      throw new KeyException("the private key does not match the certificate");
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      String algorithm = all[0].getPublicKey().getAlgorithm();
      throw keys.invalid("the certificate's private key, " + algorithm + ", without a password", e);
    }
  }

  /**
   * Parses the first private key, in PKCS#8, PKCS#1 or SEC1 format.
   *
   * @param publicKey the key that it must match, if any
   */
  public static PrivateKey privateKey(PemFile file, @Nullable PublicKey publicKey) {
    try {
      PrivateKey key = privateKeys(file).get(0);
      if (publicKey != null && !isKeyPair(key, publicKey)) {
        throw new KeyException("the private key does not match the public key");
      }
      return key;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw file.invalid("a private key, RSA, EC or EdDSA, without a password", e);
    }
  }

  /** Parses the first public key, in X.509 or PKCS#1 format, or else that of a certificate. */
  public static PublicKey publicKey(PemFile file) {
    try {
      for (PemBlock block : PemBlock.parse(file.text())) {
        if (block.label().endsWith("PUBLIC KEY")) {
          byte[] bits = Der.of(Der.BIT_STRING, new byte[1], block.bytes());
          byte[] wrapped = Der.of(Der.SEQUENCE, Der.of(Der.SEQUENCE, RSA), bits);
          byte[] info = block.content().indexOf(Der.INTEGER) == 0 ? wrapped : block.bytes();
          return generate(factory -> factory.generatePublic(new X509EncodedKeySpec(info)));
        }
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw file.invalid("a public key, RSA, EC or EdDSA", e);
    }
    return file.certificates()[0].getPublicKey();
  }

  private static List<PrivateKey> privateKeys(PemFile file) throws GeneralSecurityException {
    List<PrivateKey> keys = new ArrayList<>();
    for (PemBlock block : PemBlock.parse(file.text())) {
      if (block.isPrivateKey()) {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(pkcs8(block));
        keys.add(generate(factory -> factory.generatePrivate(spec)));
      }
    }
    if (keys.isEmpty() && file.text().contains("ENCRYPTED")) {
      throw new KeyException("the key is encrypted; openssl pkey decrypts it");
    }
    return file.notEmpty(keys);
  }

  private interface KeyGenerator<K> {
    K generate(KeyFactory factory) throws InvalidKeySpecException;
  }

  /** Tries each algorithm, because a key factory does not detect it from the encoding. */
  private static <K> K generate(KeyGenerator<K> generator) throws GeneralSecurityException {
    KeyException failure = new KeyException("malformed key or unsupported algorithm");
    for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
      try {
        return generator.generate(KeyFactory.getInstance(algorithm));
      } catch (InvalidKeySpecException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  /**
   * Wraps a key in PKCS#8 (RFC 5958), the only format that the JDK reads. The field after the
   * version is the algorithm in PKCS#8, the modulus in PKCS#1 and the scalar in SEC1.
   */
  private static byte[] pkcs8(PemBlock key) throws KeyException {
    byte[] fields = key.content().substring(3).getBytes(StandardCharsets.ISO_8859_1);
    if (fields[0] == Der.SEQUENCE) {
      return key.bytes();
    }
    byte[] version = Der.of(Der.INTEGER, new byte[1]);
    byte[] algorithm =
        fields[0] == Der.INTEGER
            ? Der.of(Der.SEQUENCE, RSA)
            : Der.of(Der.SEQUENCE, EC, curve(fields));
    return Der.of(Der.SEQUENCE, version, algorithm, Der.of(Der.OCTET_STRING, key.bytes()));
  }

  /** Returns the curve of a SEC1 key (RFC 5915), which follows the scalar. */
  private static byte[] curve(byte[] fields) throws KeyException {
    try {
      int curve = 2 + fields[1] + 2;
      return Arrays.copyOfRange(fields, curve, curve + fields[curve - 1]);
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new KeyException("the EC key has no named curve", e);
    }
  }

  private static boolean isKeyPair(PrivateKey privateKey, PublicKey publicKey)
      throws GeneralSecurityException {
    String algorithm = privateKey.getAlgorithm();
    Signature signature =
        Signature.getInstance(
            switch (algorithm) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> algorithm;
            });
    signature.initSign(privateKey);
    signature.update((byte) 1);
    byte[] signed = signature.sign();
    try {
      signature.initVerify(publicKey);
      signature.update((byte) 1);
      return signature.verify(signed);
    } catch (GeneralSecurityException anotherTypeOrSize) {
      return false;
    }
  }
}
