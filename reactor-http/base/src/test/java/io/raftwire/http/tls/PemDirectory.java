// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** The PEM files of one member, which may be replaced. */
final class PemDirectory {

  /** The revocation date in all CRLs. */
  static final Instant REVOKED = Instant.parse("2026-03-04T05:06:07Z");

  private final Path root;
  private final Path certificate;
  private final Path key;
  private final Path trustedCa;
  private final Path revocationLists;

  /** Creates the directory, but not yet the files. */
  PemDirectory(Path directory) throws IOException {
    this.root = Files.createTempDirectory(directory, "member");
    this.certificate = root.resolve("cert.pem");
    this.key = root.resolve("key.pem");
    this.trustedCa = root.resolve("ca.pem");
    this.revocationLists = root.resolve("crl");
  }

  /** A certificate authority. */
  static X509Bundle ca(String name) throws Exception {
    return new CertificateBuilder()
        .subject(name)
        .setIsCertificateAuthority(true)
        .ecp256()
        .buildSelfSigned();
  }

  /** Returns a builder for the certificate of a member on localhost. */
  static CertificateBuilder leaf() {
    return new CertificateBuilder()
        .subject("CN=member")
        .addSanIpAddress("127.0.0.1")
        .addSanDnsName("localhost");
  }

  /** Returns a CA's CRL in DER, with a revocation date in 2026. */
  static byte[] revocationList(X509Bundle ca, X509Bundle... revoked) throws Exception {
    return revocationList(ca, Instant.now().plus(Duration.ofDays(1)), revoked);
  }

  /**
   * @param nextUpdate when the next CRL is due
   */
  static byte[] revocationList(X509Bundle ca, Instant nextUpdate, X509Bundle... revoked)
      throws Exception {
    X500Name issuer =
        X500Name.getInstance(ca.getCertificate().getSubjectX500Principal().getEncoded());
    Date then = Date.from(REVOKED);
    X509v2CRLBuilder list = new X509v2CRLBuilder(issuer, then).setNextUpdate(Date.from(nextUpdate));
    for (X509Bundle leaf : revoked) {
      list.addCRLEntry(leaf.getCertificate().getSerialNumber(), then, 0);
    }
    PrivateKey key = ca.getKeyPair().getPrivate();
    return list.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key)).getEncoded();
  }

  Path revocationLists() {
    return revocationLists;
  }

  Path root() {
    return root;
  }

  Path certificate() {
    return certificate;
  }

  Path key() {
    return key;
  }

  Path trustedCa() {
    return trustedCa;
  }

  /** Replaces certificate and key. */
  PemDirectory identity(X509Bundle leaf) throws IOException {
    Files.writeString(certificate, leaf.getCertificatePathPEM());
    Files.writeString(key, leaf.getPrivateKeyPEM());
    return this;
  }

  /** Like {@link #identity}, but omits the issuers. */
  void identityWithoutChain(X509Bundle leaf) throws IOException {
    identity(leaf);
    Files.writeString(certificate, leaf.getCertificatePEM());
  }

  /** Replaces the trusted CAs. */
  PemDirectory trust(X509Bundle... authorities) throws IOException {
    Files.writeString(
        trustedCa,
        Arrays.stream(authorities)
            .map(X509Bundle::getCertificatePEM)
            .collect(Collectors.joining("\n")));
    return this;
  }

  /** Replaces the CRLs. */
  PemDirectory writeCrls(byte[] lists) throws IOException {
    Files.write(revocationLists, lists);
    return this;
  }

  /** Returns a builder for mutual TLS with these files. */
  PeerTls.Builder tls() {
    return PeerTls.fromPem(certificate, key).trustedCa(trustedCa).clientAuth(true);
  }
}
