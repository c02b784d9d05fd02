// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import java.security.GeneralSecurityException;
import java.security.KeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/** Parses unencrypted RSA, EC or EdDSA private keys in PKCS#8, PKCS#1 or SEC1 format. */
final class Pem {

  private static final HexFormat HEX = HexFormat.of();

  // The DER contents of algorithm identifiers (RFC 3279). The curve follows the EC identifier.
  private static final String RSA = "06092a864886f70d0101010500";
  private static final String EC = "06072a8648ce3d0201";

  private Pem() {}

  /**
   * Parses the private key that matches a public key.
   *
   * @throws IllegalArgumentException if the file contains no key or a different one
   */
  static PrivateKey read(PemFile file, PublicKey publicKey) {
    try {
      PrivateKey key = generate(new PKCS8EncodedKeySpec(pkcs8(file)));
      if (!isKeyPair(key, publicKey)) {
        throw new KeyException("the private key does not match the certificate");
      }
      return key;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      String algorithm = publicKey.getAlgorithm();
      throw file.invalid("the certificate's private key, " + algorithm + ", without a password", e);
    }
  }

  /** Tries each algorithm, because a key factory does not detect it from the encoding. */
  private static PrivateKey generate(KeySpec spec) throws GeneralSecurityException {
    KeyException failure = new KeyException("malformed key or unsupported algorithm");
    for (String algorithm : List.of("RSA", "EC", "EdDSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException e) {
        failure.addSuppressed(e);
      }
    }
    throw failure;
  }

  /** Returns the file's private key, wrapped in PKCS#8 (RFC 5958) if it is PKCS#1 or SEC1. */
  private static byte[] pkcs8(PemFile file) throws KeyException {
    byte[] pkcs8 = file.blocks("PRIVATE KEY");
    if (pkcs8.length > 0) {
      return pkcs8;
    }
    byte[] pkcs1 = file.blocks("RSA PRIVATE KEY");
    byte[] key = pkcs1.length > 0 ? pkcs1 : file.blocks("EC PRIVATE KEY");
    if (key.length == 0) {
      throw new KeyException("none found");
    }
    String algorithm = pkcs1.length > 0 ? RSA : EC + curve(key);
    return HEX.parseHex(der("30", "020100" + der("30", algorithm) + der("04", HEX.formatHex(key))));
  }

  /** Returns the curve of a SEC1 key (RFC 5915), which follows the version and the scalar. */
  private static String curve(byte[] key) throws KeyException {
    try {
      int scalar = (key[1] >= 0 ? 2 : 2 + (key[1] & 0x7f)) + 3;
      int parameters = scalar + 2 + key[scalar + 1];
      return HEX.formatHex(key, parameters + 2, parameters + 2 + key[parameters + 1]);
    } catch (IndexOutOfBoundsException e) {
      throw new KeyException("the EC key has no named curve", e);
    }
  }

  private static String der(String tag, String content) {
    int length = content.length() / 2;
    String form = length > 0xff ? "82%04x" : length > 0x7f ? "81%02x" : "%02x";
    return tag + form.formatted(length) + content;
  }

  private static boolean isKeyPair(PrivateKey privateKey, PublicKey publicKey)
      throws GeneralSecurityException {
    String algorithm = publicKey.getAlgorithm();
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
    signature.initVerify(publicKey);
    signature.update((byte) 1);
    return signature.verify(signed);
  }
}
