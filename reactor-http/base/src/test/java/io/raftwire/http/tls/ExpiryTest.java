// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.MemberId;
import io.raftwire.TransportRecorder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Which certificates the expiry and its warnings cover. */
class ExpiryTest {

  private final Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);

  @TempDir Path directory;

  @Test
  void anExpiredIssuerIsNamed() throws Exception {
    X509Bundle ca = ca("CN=ca", -1).buildSelfSigned();
    PeerTls tls = files(member(ca), ca).tls().build();

    assertThat(tls.expiry()).contains(day(-1));
    assertThat(warnings(tls))
        .singleElement()
        .asString()
        .contains("CN=ca has expired at " + day(-1));
  }

  @Test
  void anIssuerIsNamedAlthoughAShortLivedCertificateExpiresEarlier() throws Exception {
    X509Bundle ca = ca("CN=ca", 3).buildSelfSigned();
    X509Bundle own = PemDirectory.leaf().ecp256().notBefore(now).notAfter(day(1)).buildIssuedBy(ca);
    PeerTls tls = files(own, ca).tls().build();

    assertThat(tls.expiry()).contains(day(1));
    assertThat(warnings(tls)).singleElement().asString().contains("CN=ca expires at " + day(3));
  }

  @Test
  void theIssuersOfAnIntermediateCaCount() throws Exception {
    X509Bundle root = ca("CN=root", 30).buildSelfSigned();
    X509Bundle intermediate = ca("CN=intermediate", 60).buildIssuedBy(root);
    X509Bundle own = member(intermediate);
    assertThat(files(own, intermediate, root).tls().build().expiry()).contains(day(30));
    assertThat(files(own, intermediate).tls().build().expiry()).contains(day(60));

    PemDirectory files = files(own, root);
    Files.writeString(
        files.certificate(), own.getCertificatePEM() + intermediate.getCertificatePEM());
    assertThat(files.tls().build().expiry()).contains(day(30));
  }

  @Test
  void theIssuerOfTheClientCertificateCounts() throws Exception {
    X509Bundle servers = ca("CN=servers", 365).buildSelfSigned();
    X509Bundle clients = ca("CN=clients", 30).buildSelfSigned();
    PemDirectory client = files(member(clients), clients);
    PeerTls.Builder tls = files(member(servers), servers, clients).tls();

    assertThat(tls.clientCertificate(client.certificate(), client.key()).build().expiry())
        .contains(day(30));
  }

  @Test
  void otherExpiredAuthoritiesDoNotCount() throws Exception {
    X509Bundle ca = ca("CN=ca", 365).buildSelfSigned();
    X509Bundle sameName = ca("CN=ca", -1).buildSelfSigned();
    X509Bundle unrelated = ca("CN=unrelated", -1).buildSelfSigned();
    PeerTls tls = files(member(ca), sameName, ca, unrelated).tls().build();

    assertThat(tls.expiry()).contains(day(90));
    assertThat(warnings(tls)).isEmpty();
  }

  @Test
  void aRenewedAuthorityReplacesItsPredecessor() throws Exception {
    X509Bundle expired = ca("CN=ca", -1).buildSelfSigned();
    KeyPair key = expired.getKeyPair();
    X509Bundle renewed = ca("CN=ca", 60).publicKey(key.getPublic()).buildIssuedBy(expired);
    X509Bundle own = member(expired);

    for (PemDirectory files :
        List.of(
            files(own, expired, renewed),
            files(own, renewed, expired),
            files(own, renewed).identity(own))) {
      PeerTls tls = files.tls().build();
      assertThat(tls.expiry()).contains(day(60));
      assertThat(warnings(tls)).isEmpty();
    }
  }

  private Instant day(int days) {
    return now.plus(days, ChronoUnit.DAYS);
  }

  private CertificateBuilder ca(String name, int days) {
    return new CertificateBuilder()
        .subject(name)
        .setIsCertificateAuthority(true)
        .ecp256()
        .notBefore(day(-365))
        .notAfter(day(days));
  }

  private X509Bundle member(X509Bundle issuer) throws Exception {
    return PemDirectory.leaf().ecp256().notAfter(day(90)).buildIssuedBy(issuer);
  }

  private PemDirectory files(X509Bundle own, X509Bundle... trusted) throws Exception {
    PemDirectory files = new PemDirectory(directory).trust(trusted);
    files.identityWithoutChain(own);
    return files;
  }

  private static List<String> warnings(PeerTls tls) {
    Logger logger = (Logger) LoggerFactory.getLogger(CertificateWatch.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    logger.addAppender(lines);
    try {
      tls.watch(MemberId.of(1), TransportRecorder.noop()).dispose();
    } finally {
      logger.detachAppender(lines);
    }
    return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
