// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.internal.Der.BIT_STRING;
import static io.raftwire.http.tls.internal.Der.INTEGER;
import static io.raftwire.http.tls.internal.Der.OCTET_STRING;
import static io.raftwire.http.tls.internal.Der.SEQUENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import io.netty.util.NetUtil;
import io.raftwire.http.tls.internal.Der;
import io.raftwire.internal.Digests;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** Writes X.509 certificates (RFC 5280, section 4.1), which the JDK can only read. */
final class CertificateWriter {

  private static final HexFormat HEX = HexFormat.of();
  private static final SecureRandom RANDOM = new SecureRandom();

  private static final byte[] VERSION_3 = HEX.parseHex("a003020102");
  private static final byte[] ECDSA_WITH_SHA256 = HEX.parseHex("300a06082a8648ce3d040302");

  // From 1970 to the date that means no expiry (4.1.2.5), so that no wrong clock stops a cluster.
  private static final byte[] ALWAYS =
      Der.of(
          SEQUENCE,
          Der.of(0x17, "700101000000Z".getBytes(US_ASCII)),
          Der.of(0x18, "99991231235959Z".getBytes(US_ASCII)));

  // Critical extensions: basicConstraints with cA, and keyUsage with one bit.
  private static final byte[] IS_CA = HEX.parseHex("300f0603551d130101ff040530030101ff");
  private static final byte[] KEY_CERT_SIGN = HEX.parseHex("300e0603551d0f0101ff040403020204");
  private static final byte[] DIGITAL_SIGNATURE = HEX.parseHex("300e0603551d0f0101ff040403020780");

  private static final byte[] SUBJECT_ALT_NAME = HEX.parseHex("0603551d11");
  private static final byte[] SUBJECT_KEY_ID = HEX.parseHex("0603551d0e");
  private static final byte[] AUTHORITY_KEY_ID = HEX.parseHex("0603551d23");
  private static final int EXTENSIONS = 0xa3;
  private static final int KEY_IDENTIFIER = 0x80;
  private static final int DNS_NAME = 0x82;
  private static final int IP_ADDRESS = 0x87;

  private final X500Principal issuer;
  private final PrivateKey issuerKey;
  private final byte[] issuerKeyId;

  CertificateWriter(X500Principal issuer, PrivateKey issuerKey, byte[] issuerKeyId) {
    this.issuerKeyId = issuerKeyId;
    this.issuer = issuer;
    this.issuerKey = issuerKey;
  }

  /** Returns the issuer's own certificate. */
  X509Certificate authority(PublicKey key) throws GeneralSecurityException {
    return sign(issuer, key, IS_CA, KEY_CERT_SIGN, subjectKeyId(issuerKeyId));
  }

  /** Returns a certificate for a TLS server or client, which cannot issue others. */
  X509Certificate leaf(X500Principal subject, PublicKey key, List<String> hosts)
      throws GeneralSecurityException {
    byte[] own = subjectKeyId(Digests.of(ByteString.copyFrom(key.getEncoded())).toByteArray());
    byte[] issuers =
        extension(AUTHORITY_KEY_ID, Der.of(SEQUENCE, Der.of(KEY_IDENTIFIER, issuerKeyId)));
    if (hosts.isEmpty()) {
      return sign(subject, key, DIGITAL_SIGNATURE, own, issuers);
    }
    byte[] names =
        Der.of(SEQUENCE, hosts.stream().map(CertificateWriter::generalName).toArray(byte[][]::new));
    return sign(subject, key, DIGITAL_SIGNATURE, own, issuers, extension(SUBJECT_ALT_NAME, names));
  }

  // Strict verifiers, such as Python's default, require the key identifiers (4.2.1.1 and 4.2.1.2).
  private static byte[] subjectKeyId(byte[] id) {
    return extension(SUBJECT_KEY_ID, Der.of(OCTET_STRING, id));
  }

  private static byte[] extension(byte[] type, byte[] value) {
    return Der.of(SEQUENCE, type, Der.of(OCTET_STRING, value));
  }

  private static byte[] generalName(String given) {
    String host = given.strip();
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return Der.of(IP_ADDRESS, address);
    }
    if (!host.matches("(\\*\\.)?[\\w.-]+")) {
      throw new IllegalArgumentException(
          "a host is invalid (expected: a DNS name or an IP address, without a scheme or a port)");
    }
    return Der.of(DNS_NAME, host.getBytes(US_ASCII));
  }

  private X509Certificate sign(X500Principal subject, PublicKey key, byte[]... extensions)
      throws GeneralSecurityException {
    byte[] content =
        Der.of(
            SEQUENCE,
            VERSION_3,
            Der.of(INTEGER, new BigInteger(127, RANDOM).setBit(0).toByteArray()),
            ECDSA_WITH_SHA256,
            issuer.getEncoded(),
            ALWAYS,
            subject.getEncoded(),
            key.getEncoded(),
            Der.of(EXTENSIONS, Der.of(SEQUENCE, extensions)));
    Signature signer = Signature.getInstance("SHA256withECDSA");
    signer.initSign(issuerKey);
    signer.update(content);
    // A bit string begins with the number of its unused bits.
    byte[] signature = Der.of(BIT_STRING, new byte[] {0}, signer.sign());
    byte[] certificate = Der.of(SEQUENCE, content, ECDSA_WITH_SHA256, signature);
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(certificate));
  }
}
