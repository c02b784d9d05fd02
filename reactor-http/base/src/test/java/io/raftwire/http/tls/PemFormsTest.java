// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.PemDirectory.leaf;
import static io.raftwire.http.tls.PemDirectory.revocationList;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.cert.X509CRLHolder;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cms.CMSAbsentContent;
import org.bouncycastle.cms.CMSSignedDataGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Files as people save them have the effect of the clean ones, or the error names the file and the
 * cause. The contents are strings with one character per byte.
 */
class PemFormsTest {

  private static final String NOT_TEXT = "neither UTF-8 text nor complete DER";

  private static X509Bundle root;
  private static X509Bundle intermediate;
  private static X509Bundle otherRoot;
  private static X509Bundle member;
  private static X509Bundle peer;
  private static String revoking;
  private static String harmless;

  @TempDir Path directory;

  private PemDirectory files;
  private PeerTls peerTls;

  @BeforeAll
  static void issue() throws Exception {
    root = PemDirectory.ca("CN=root");
    otherRoot = PemDirectory.ca("CN=other");
    intermediate =
        leaf().subject("CN=between").setIsCertificateAuthority(true).ecp256().buildIssuedBy(root);
    member = leaf().ecp256().buildIssuedBy(intermediate);
    peer = leaf().subject("CN=peer").ecp256().buildIssuedBy(root);
    revoking = text(revocationList(root, peer));
    harmless = text(revocationList(intermediate));
  }

  @BeforeEach
  void writeCleanFiles() throws IOException {
    files = new PemDirectory(directory).identity(member).trust(root);
    write(files.revocationLists(), crl(harmless));
    peerTls = new PemDirectory(directory).identity(peer).trust(root).tls().build();
  }

  @Test
  @Tag("long")
  void everyListOfAFileApplies() throws Exception {
    for (String lists :
        List.of(
            harmless + "\n" + revoking + "\r\n",
            crl(harmless) + block("CRL", revoking),
            crl(harmless) + block("CERTIFICATE", revoking),
            crl(harmless).strip() + crl(revoking),
            crl(harmless + revoking),
            crl(harmless) + block("PKCS7", pkcs7(root, revoking)),
            pkcs7(root, harmless) + revoking,
            pem(intermediate) + crl(revoking))) {
      write(files.revocationLists(), lists);
      assertPeerIsRevoked();
    }
  }

  @Test
  void aListAppliesInAnyFile() throws Exception {
    for (Path file : List.of(files.trustedCa(), files.certificate(), files.key())) {
      String clean = read(file);
      write(file, clean + crl(revoking));
      assertPeerIsRevoked();
      write(file, clean);
    }
  }

  @Test
  void aForgedListInTheFileOfTheCaIsRefused() throws Exception {
    String forged = text(revocationList(PemDirectory.ca("CN=root"), peer));
    assertRefused(files.trustedCa(), pem(root) + crl(forged), "lists of the trusted CA");
  }

  @Test
  void aMembersCertificateIsNoRevocationList() throws Exception {
    assertRefused(
        files.revocationLists(),
        crl(harmless) + pem(peer),
        "the certificate of CN=peer is no list");
  }

  @Test
  void pemMixedWithDerIsRefused() throws Exception {
    for (String gap : List.of("", "\n", "\r\n\r\n", "# the next one: ")) {
      assertRefused(files.revocationLists(), crl(harmless) + gap + revoking, NOT_TEXT);
      assertRefused(files.revocationLists(), harmless + gap + crl(revoking), NOT_TEXT);
      assertRefused(files.trustedCa(), pem(root) + gap + der(otherRoot), NOT_TEXT);
      assertRefused(files.trustedCa(), der(root) + gap + pem(otherRoot), NOT_TEXT);
    }
  }

  @Test
  void utf16IsNamed() throws Exception {
    for (Path file : all()) {
      String clean = read(file);
      for (Charset charset : List.of(UTF_16, UTF_16LE, UTF_16BE)) {
        assertRefused(file, text(clean.getBytes(charset)), "UTF-16");
        assertRefused(file, text(("0: first\n" + clean).getBytes(charset)), "UTF-16");
        assertRefused(file, clean + text(clean.getBytes(charset)), "UTF-16");
      }
    }
  }

  @Test
  void aBlockThatLostALineIsRefused() throws Exception {
    Path file = files.revocationLists();
    String list = crl(revoking);
    String withoutBegin = list.replaceFirst("-----BEGIN.*\n", "");
    String withoutEnd = list.replaceFirst("-----END.*\n", "");
    assertRefused(file, crl(harmless) + withoutBegin, "without a BEGIN line");
    assertRefused(file, crl(harmless) + list.replaceAll("-----.*\n", ""), "without a BEGIN line");
    assertRefused(file, crl(harmless) + list.replace("-----", "--"), "without a BEGIN line");
    assertRefused(file, withoutEnd + crl(harmless), "unterminated");
    assertRefused(file, crl(harmless) + list.replaceFirst("\n.*", ""), "X509 CRL is damaged");
    assertRefused(file, crl(harmless) + list.replace("\n", "\n> "), "X509 CRL is not Base64");
    assertRefused(file, crl(harmless) + crl(""), "X509 CRL is damaged");
  }

  @Test
  @Tag("long")
  void whatEditorsAddChangesNothing() throws Exception {
    for (Path file : all()) {
      String indented = read(file).indent(4).replace("\n", " \r\n");
      write(file, text("\uFEFF# Zürich\r\n".getBytes(UTF_8)) + "Genève\n" + indented + "\u001a");
    }
    assertConnects();
  }

  @Test
  void lineBreaksMayBeEscapes() throws Exception {
    for (Path file : all()) {
      write(file, '"' + read(file).replace("\r", "\\r").replace("\n", "\\n") + '"');
    }
    assertConnects();
    assertRefused(
        files.trustedCa(), "# A CA\\n" + read(files.trustedCa()).substring(1), "is one comment");
  }

  @Test
  void aCaThatIsCommentedOutIsNotTrusted() throws Exception {
    String comment = pem(root).replaceAll("(?m)^", "# ");
    write(files.trustedCa(), text("\uFEFF".getBytes(UTF_8)) + comment + pem(otherRoot));
    assertThat(Handshake.between(peerTls, tls()).refusal()).contains("another CA");
  }

  @Test
  @Tag("long")
  void everyCaOfAFileIsTrusted() throws Exception {
    for (String authorities :
        List.of(
            pem(otherRoot) + block("TRUSTED CERTIFICATE", der(root)),
            pem(otherRoot) + block("Root-CA", der(root)),
            pem(otherRoot) + block("PKCS7", pkcs7(root, harmless)),
            der(otherRoot) + der(root))) {
      write(files.trustedCa(), authorities);
      assertConnects();
    }
  }

  /** They can forbid the use of a CA, and only OpenSSL applies them. */
  @Test
  void trustSettingsAreRefused() throws Exception {
    String rejectsClients = text(Base64.getDecoder().decode("MAygCgYIKwYBBQUHAwI="));
    String trusted = block("TRUSTED CERTIFICATE", der(root) + rejectsClients);
    assertRefused(files.trustedCa(), pem(otherRoot) + trusted, "trust settings");
  }

  @Test
  @Tag("long")
  void aChainMayHaveAnyOrderAndFurtherCertificates() throws Exception {
    for (String chain :
        List.of(
            pem(member) + pem(member) + pem(intermediate),
            pem(member) + pem(root) + pem(intermediate),
            pem(root) + pem(intermediate) + pem(member),
            pem(member) + pem(otherRoot) + pem(intermediate) + pem(root) + pem(intermediate),
            block("PKCS7", pkcs7Of(intermediate, member)))) {
      write(files.certificate(), chain);
      assertConnects();
    }
  }

  @Test
  @Tag("long")
  void theContentDecidesTheFormatOfAKey() throws Exception {
    byte[] pkcs8 = member.getKeyPair().getPrivate().getEncoded();
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(pkcs8);
    ECPrivateKey scalar = ECPrivateKey.getInstance(info.parsePrivateKey());
    var curve = info.getPrivateKeyAlgorithm().getParameters();
    String sec1 = text(new ECPrivateKey(256, scalar.getKey(), curve).getEncoded());
    for (String key :
        List.of(
            block("Ed25519 PRIVATE KEY", text(pkcs8)),
            block("RSA PRIVATE KEY", text(pkcs8)),
            block("PRIVATE KEY", sec1),
            block("EC PARAMETERS", text(curve.toASN1Primitive().getEncoded())) + block("KEY", sec1),
            peer.getPrivateKeyPEM() + "\n" + member.getPrivateKeyPEM(),
            text(pkcs8))) {
      write(files.key(), key);
      assertConnects();
    }
  }

  @Test
  void anEncryptedKeyIsNamed() throws Exception {
    String headers = "-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\n";
    String traditional = block("EC PRIVATE KEY", "secret").replaceFirst("-----\n", headers);
    assertRefused(files.key(), traditional, "the key is encrypted");
    assertRefused(files.key(), block("ENCRYPTED PRIVATE KEY", "secret"), "the key is encrypted");
  }

  @Test
  void theErrorForSwappedFilesNamesTheirContent() throws Exception {
    assertRefused(files.certificate(), member.getPrivateKeyPEM(), "none found in [PRIVATE KEY]");
    assertRefused(files.key(), pem(member), "none found in [CERTIFICATE]");
  }

  private void assertConnects() throws IOException {
    PeerTls tls = tls();
    Handshake.between(tls, peerTls).succeeds();
    assertThat(Handshake.between(peerTls, tls).succeeds().serverCertificate())
        .isEqualTo(member.getCertificate());
  }

  private void assertPeerIsRevoked() {
    assertThat(Handshake.between(peerTls, tls()).refusal()).contains("CN=peer", "was revoked");
  }

  private void assertRefused(Path file, String content, String cause) throws IOException {
    String clean = read(file);
    write(file, content);
    assertThatIllegalArgumentException()
        .isThrownBy(this::tls)
        .withMessageContainingAll(file.toString(), cause);
    write(file, clean);
  }

  private PeerTls tls() {
    return files.tls().revocationLists(files.revocationLists()).build();
  }

  private List<Path> all() {
    return List.of(files.certificate(), files.key(), files.trustedCa(), files.revocationLists());
  }

  private static String pkcs7(X509Bundle certificate, String list) throws Exception {
    CMSSignedDataGenerator generator = new CMSSignedDataGenerator();
    generator.addCertificate(new X509CertificateHolder(certificate.getCertificate().getEncoded()));
    generator.addCRL(new X509CRLHolder(list.getBytes(ISO_8859_1)));
    return text(generator.generate(new CMSAbsentContent()).getEncoded("DER"));
  }

  private static String pkcs7Of(X509Bundle first, X509Bundle second) throws Exception {
    return text(
        CertificateFactory.getInstance("X.509")
            .generateCertPath(List.of(first.getCertificate(), second.getCertificate()))
            .getEncoded("PKCS7"));
  }

  private static String der(X509Bundle bundle) throws Exception {
    return text(bundle.getCertificate().getEncoded());
  }

  private static String pem(X509Bundle bundle) throws Exception {
    return block("CERTIFICATE", der(bundle));
  }

  private static String crl(String der) {
    return block("X509 CRL", der);
  }

  private static String block(String label, String der) {
    Base64.Encoder lines = Base64.getMimeEncoder(64, new byte[] {'\n'});
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, lines.encodeToString(der.getBytes(ISO_8859_1)), label);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, ISO_8859_1);
  }

  private static void write(Path file, String content) throws IOException {
    Files.writeString(file, content, ISO_8859_1);
  }
}
