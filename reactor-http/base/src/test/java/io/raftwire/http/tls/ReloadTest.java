// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.PemDirectory.leaf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how changes of the files affect new connections. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class ReloadTest {

  private static X509Bundle ca;
  private static X509Bundle nextCa;
  private static X509Bundle before;
  private static X509Bundle after;

  @TempDir Path directory;

  private PemDirectory files;
  private PeerTls tls;

  @BeforeAll
  static void issue() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
    nextCa = PemDirectory.ca("CN=next-ca");
    before = leaf().ecp256().buildIssuedBy(ca);
    after = leaf().rsa2048().buildIssuedBy(ca);
  }

  @BeforeEach
  void write() throws Exception {
    files = new PemDirectory(directory).identity(before).trust(ca);
    tls = files.tls().build();
  }

  @Test
  void onlyChangedFilesAreReloaded() throws Exception {
    assertThat(tls.reload()).isFalse();
    files.identity(before);
    assertThat(tls.reload()).isFalse();
    files.identity(after);
    assertThat(tls.withHostNameVerification(false).reload()).as("the files are the same").isTrue();
    assertThat(tls.reload()).isFalse();
    assertThat(Handshake.between(tls, tls).succeeds().serverCertificate())
        .isEqualTo(after.getCertificate());
  }

  @Test
  @Tag("long")
  void supportsRollingCaRotation() throws Exception {
    PemDirectory others =
        new PemDirectory(directory).identity(leaf().ecp256().buildIssuedBy(ca)).trust(ca);
    PeerTls other = others.tls().build();
    PeerTls left = files.tls().build();
    Handshake.assertMutuallyAccepted(tls, other);
    files.trust(ca, nextCa);
    others.trust(ca, nextCa);
    assertThat(tls.reload()).isTrue();
    assertThat(other.reload()).isTrue();
    Handshake.assertMutuallyAccepted(tls, other);
    files.identity(leaf().ecp256().buildIssuedBy(nextCa));
    assertThat(tls.reload()).isTrue();
    Handshake.assertMutuallyAccepted(tls, other);
    others.identity(leaf().ecp256().buildIssuedBy(nextCa));
    assertThat(other.reload()).isTrue();
    Handshake.assertMutuallyAccepted(tls, other);
    files.trust(nextCa);
    others.trust(nextCa);
    assertThat(tls.reload()).isTrue();
    assertThat(other.reload()).isTrue();
    Handshake.assertMutuallyAccepted(tls, other);
    assertThat(Handshake.between(left.withHostNameVerification(false), other).clientRefusal())
        .as("a member that still trusts only the old CA")
        .contains("is from another CA");
  }

  @Test
  @Tag("long")
  void rejectsAPartiallyWrittenFile() throws Exception {
    files.trust(ca, nextCa);
    String whole = Files.readString(files.trustedCa());
    int first = whole.indexOf("-----END CERTIFICATE-----") + "-----END CERTIFICATE-----".length();
    int second = whole.indexOf("-----BEGIN CERTIFICATE-----", first) + "-----BEGIN".length();
    for (int length = second; length < whole.stripTrailing().length(); length += 7) {
      Files.writeString(files.trustedCa(), whole.substring(0, length));
      assertThatIllegalArgumentException()
          .isThrownBy(tls::reload)
          .withMessage(
              "trusted CA: %s (expected: a PEM file with certificates): unterminated PEM block",
              files.trustedCa());
    }
    Handshake.assertMutuallyAccepted(tls, tls);
    Files.writeString(files.trustedCa(), whole);
    assertThat(tls.reload()).isTrue();
  }

  @Test
  @Tag("long")
  void rejectsACertificateWithoutItsKey() throws Exception {
    for (X509Bundle other : new X509Bundle[] {after, leaf().ecp256().buildIssuedBy(ca)}) {
      Files.writeString(files.certificate(), other.getCertificatePathPEM());
      assertThatIllegalArgumentException()
          .isThrownBy(tls::reload)
          .withMessageStartingWith(
              "key: %s (expected: the certificate's private key, %s, without a password): ",
              files.key(), other.getCertificate().getPublicKey().getAlgorithm());
      assertThat(Handshake.between(tls, tls).succeeds().serverCertificate())
          .isEqualTo(before.getCertificate());
    }
    files.identity(after);
    assertThat(tls.reload()).isTrue();
  }

  /** Kubernetes replaces a secret's files atomically by swapping a symlink to their directory. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "cannot replace a symbolic link atomically")
  @Tag("long")
  void reloadsAfterASymlinkSwap() throws Exception {
    PemDirectory next = new PemDirectory(directory).identity(after).trust(ca);
    Path data = Files.createSymbolicLink(directory.resolve("data"), files.root());
    PeerTls linked =
        PeerTls.fromPem(data.resolve("cert.pem"), data.resolve("key.pem"))
            .trustedCa(data.resolve("ca.pem"))
            .build();
    assertThat(linked.reload()).isFalse();
    Path link = Files.createSymbolicLink(directory.resolve("data-next"), next.root());
    Files.move(link, data, StandardCopyOption.ATOMIC_MOVE);
    assertThat(linked.reload()).isTrue();
    assertThat(Handshake.between(linked, linked).succeeds().serverCertificate())
        .isEqualTo(after.getCertificate());
  }

  @Test
  @Tag("long")
  void customizersApplyToBothSidesAfterAReload() throws Exception {
    PeerTls old =
        files
            .tls()
            .configure(context -> context.protocols("TLSv1.3"))
            .configure(context -> context.protocols("TLSv1.2"))
            .build();
    files.identity(after);
    assertThat(old.reload()).isTrue();
    assertThat(Handshake.between(tls, old).succeeds().version()).isEqualTo("TLSv1.2");
    assertThat(Handshake.between(old, tls).succeeds().version()).isEqualTo("TLSv1.2");
    assertThat(Handshake.between(tls, tls).succeeds().version()).isEqualTo("TLSv1.3");
  }

  @Test
  void customizersCannotOverrideCertificates() throws Exception {
    PeerTls set =
        files
            .tls()
            .configure(
                context ->
                    context.keyManager(after.getKeyPair().getPrivate(), after.getCertificate()))
            .build();
    assertThat(Handshake.between(set, set).succeeds().serverCertificate())
        .isEqualTo(before.getCertificate());
  }

  @Test
  void suppliedContextsAreNotReloaded() throws Exception {
    PeerTls given = PeerTls.of(null, SslContextBuilder.forClient().build());
    assertThat(given.reload()).isFalse();
    assertThat(given.checkInterval()).isZero();
    assertThat(given.hasClient()).isTrue();
    assertThat(given.hasServer()).isFalse();
    assertThatIllegalStateException()
        .isThrownBy(given::serverContext)
        .withMessage("TLS: no server context (expected: one)");
  }

  @Test
  void rejectsANegativeCheckInterval() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> files.tls().checkInterval(Duration.ofMillis(-1)))
        .withMessage("checkInterval: PT-0.001S (expected: PT0S to PT87600H)");
  }
}
