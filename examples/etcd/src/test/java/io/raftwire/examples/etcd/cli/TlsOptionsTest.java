// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import reactor.netty.DisposableServer;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.client.HttpClientResponse;
import reactor.netty.http.server.HttpServer;

class TlsOptionsTest {

  private static final String SUITE = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";

  @TempDir private Path directory;

  @Test
  void versionsAndSuitesApplyToClientsAndPeers() {
    for (SSLEngine engine : engines()) {
      assertThat(protocols(engine)).containsExactlyInAnyOrder("TLSv1.2", "TLSv1.3");
    }
    for (SSLEngine engine : engines("--tls-min-version=TLS1.3")) {
      assertThat(protocols(engine)).containsExactly("TLSv1.3");
    }
    for (SSLEngine engine : engines("--tls-max-version=TLS1.2", "--cipher-suites=" + SUITE)) {
      assertThat(protocols(engine)).containsExactly("TLSv1.2");
      assertThat(engine.getEnabledCipherSuites())
          .filteredOn(suite -> suite.contains("_WITH_")) // The others are of TLS 1.3.
          .containsExactly(SUITE);
    }
  }

  @ParameterizedTest
  @CsvSource({
    SUITE + ", true",
    "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384, false",
    "TLS_AES_256_GCM_SHA384, false"
  })
  void suitesThatBoringSslWouldRefuseOrIgnoreSelectTheJdk(String suite, boolean boringSsl) {
    assumeTrue(OpenSsl.isAvailable(), "BoringSSL has no library for this platform");
    for (SSLEngine engine : engines("--cipher-suites=" + suite)) {
      assertThat(engine instanceof OpenSslEngine).isEqualTo(boringSsl);
      assertThat(engine.getEnabledCipherSuites())
          .filteredOn(enabled -> enabled.contains("_WITH_"))
          .isSubsetOf(suite);
    }
  }

  @Test
  @Tag("long")
  void trustedCaImpliesClientAuth() {
    for (SSLEngine engine : engines()) {
      assertThat(engine.getNeedClientAuth()).isTrue();
    }
  }

  @Test
  @Tag("long")
  void peerAutoTlsConnectsToAnEtcdMemberWithItsP521Key() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(521);
    X509Bundle etcd =
        new CertificateBuilder()
            .subject("O=etcd")
            .addSanIpAddress("127.0.0.1")
            .ecp256()
            .keyPair(generator.generateKeyPair())
            .buildIssuedBy(
                new CertificateBuilder()
                    .subject("O=ca")
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned());
    SslContext peer =
        SslContextBuilder.forServer(etcd.getKeyPair().getPrivate(), etcd.getCertificate()).build();
    PeerTls own =
        CommandLine.populateCommand(new AutoTlsOptions(), "--peer-auto-tls")
            .peers(directory, List.of("localhost"), context -> {});
    DisposableServer server =
        HttpServer.create()
            .host("127.0.0.1")
            .secure(spec -> spec.sslContext(peer))
            .handle((request, response) -> response.send())
            .bindNow();
    try {
      HttpClientResponse response =
          HttpClient.newConnection()
              .remoteAddress(server::address)
              .secure(spec -> spec.sslContext(own.clientContext()))
              .get()
              .response()
              .block();
      assertThat(response.status().code()).isEqualTo(200);
    } finally {
      server.disposeNow();
    }
  }

  @Test
  void invalidTlsFlagsAreRejected() {
    assertThatThrownBy(() -> engines("--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"))
        .hasMessageContaining("(expected: the other way round)");
    assertThatThrownBy(() -> engines("--tls-min-version=TLS1.3", "--cipher-suites=" + SUITE))
        .hasMessageContaining("(expected: none, as TLS 1.3 alone leaves no choice)");
    assertThatThrownBy(() -> engines("--cipher-suites=" + SUITE + ",ROT13"))
        .hasMessageContaining("--cipher-suites ROT13 (expected: one that this Java has");
  }

  /** Returns the SSL engines of the client port and the peer port. */
  private List<SSLEngine> engines(String... flags) {
    Consumer<SslContextBuilder> settings =
        CommandLine.populateCommand(new TlsOptions(), flags).settings();
    SelfSigned made = SelfSigned.in(directory, List.of("localhost"), 1);
    PeerTls forClients =
        CommandLine.populateCommand(
                new ClientTlsOptions(),
                "--cert-file=" + made.certificate(),
                "--key-file=" + made.key(),
                "--trusted-ca-file=" + made.certificate())
            .tls(settings);
    PeerTls forMembers =
        CommandLine.populateCommand(
                new PeerTlsOptions(),
                "--peer-cert-file=" + made.certificate(),
                "--peer-key-file=" + made.key(),
                "--peer-trusted-ca-file=" + made.certificate())
            .tls(settings);
    return List.of(engine(forClients), engine(forMembers));
  }

  /** Netty's engine for BoringSSL always lists SSLv2Hello, which is a format and no version. */
  private static Stream<String> protocols(SSLEngine engine) {
    return Stream.of(engine.getEnabledProtocols()).filter(name -> !name.equals("SSLv2Hello"));
  }

  private static SSLEngine engine(PeerTls tls) {
    return tls.serverContext().newEngine(UnpooledByteBufAllocator.DEFAULT);
  }
}
