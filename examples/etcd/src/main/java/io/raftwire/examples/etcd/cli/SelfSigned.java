// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.util.NetUtil;
import io.raftwire.internal.file.DurableFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

/**
 * A self-signed certificate that a member generates and keeps in its data directory. Clients cannot
 * verify its authenticity. Bouncy Castle encodes it and the JDK signs it.
 *
 * @param certificate a PEM file
 * @param key a PEM file that only its owner can read
 */
record SelfSigned(Path certificate, Path key) {

  private static final X500Name SUBJECT = new X500Name("O=etcd");
  private static final AlgorithmIdentifier ALGORITHM =
      new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
  private static final int MAX_YEARS = 1_000; // X.509 has four digits for the year.

  /**
   * Returns the certificate in a directory, generating it if it is missing.
   *
   * @param hosts the host names and IP addresses that a new certificate covers
   * @param years the validity period of a new certificate
   */
  static SelfSigned in(Path directory, List<String> hosts, int years) {
    if (years < 1) {
      throw new StartupException("--self-signed-cert-validity " + years + " (expected: 1 or more)");
    }
    SelfSigned files = new SelfSigned(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    if (!Files.exists(files.certificate) || !Files.exists(files.key)) {
      try {
        DurableFiles.createDirectories(directory);
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        Files.deleteIfExists(files.certificate); // It must not outlive its key.
        write(directory, files.key, "PRIVATE KEY", keys.getPrivate().getEncoded());
        write(directory, files.certificate, "CERTIFICATE", sign(keys, fields(keys, hosts, years)));
      } catch (IOException | GeneralSecurityException e) {
        throw new StartupException(directory + ": failed to generate a certificate: " + e, e);
      }
    }
    return files;
  }

  private static TBSCertificate fields(KeyPair keys, List<String> hosts, int years)
      throws IOException {
    GeneralName[] names =
        hosts.stream().distinct().map(SelfSigned::name).toArray(GeneralName[]::new);
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    ExtensionsGenerator extensions = new ExtensionsGenerator();
    extensions.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names));
    extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    Instant now = Instant.now();
    Duration validity = Duration.ofDays(365L * Math.min(years, MAX_YEARS));
    V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
    fields.setSerialNumber(new ASN1Integer(new BigInteger(128, new SecureRandom())));
    fields.setSignature(ALGORITHM);
    fields.setIssuer(SUBJECT);
    fields.setSubject(SUBJECT);
    fields.setStartDate(new Time(Date.from(now)));
    fields.setEndDate(new Time(Date.from(now.plus(validity))));
    fields.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
    fields.setExtensions(extensions.generate());
    return fields.generateTBSCertificate();
  }

  private static GeneralName name(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    return address == null
        ? new GeneralName(GeneralName.dNSName, host)
        : new GeneralName(GeneralName.iPAddress, NetUtil.bytesToIpAddress(address));
  }

  private static byte[] sign(KeyPair keys, TBSCertificate fields)
      throws IOException, GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(keys.getPrivate());
    signature.update(fields.getEncoded());
    ASN1Encodable[] certificate = {fields, ALGORITHM, new DERBitString(signature.sign())};
    return new DERSequence(certificate).getEncoded();
  }

  /** Writes a file atomically. A temporary file is created with access for its owner only. */
  private static void write(Path directory, Path file, String label, byte[] content)
      throws IOException {
    StringWriter text = new StringWriter();
    try (PemWriter pem = new PemWriter(text)) {
      pem.writeObject(new PemObject(label, content));
    }
    Path temporary = Files.createTempFile(directory, null, null);
    Files.writeString(temporary, text.toString(), StandardOpenOption.SYNC);
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
