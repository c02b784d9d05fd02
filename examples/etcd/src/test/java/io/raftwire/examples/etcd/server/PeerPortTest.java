// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.netty.http.client.HttpClient;

/** What an http peer URL on an address other than loopback serves. */
@Tag("long")
class PeerPortTest {

  private static final Duration SOON = Duration.ofSeconds(60);

  @TempDir Path directory;

  @Test
  void itIsOpenAsInEtcd() {
    assertThat(statusOfPlainRequest(config())).isEqualTo(200);
  }

  @Test
  void itIsOpenWithACertificateButNoTrustedCa() throws Exception {
    Path pem = certificateAndKey();
    assertThat(statusOfPlainRequest(config().peerTls(PeerTls.fromPem(pem, pem).build())))
        .isEqualTo(200);
  }

  @Test
  void itRefusesPlainRequestsIfClientCertificatesAreRequired() throws Exception {
    Path pem = certificateAndKey();
    PeerTls mutual = PeerTls.fromPem(pem, pem).trustedCa(pem).build();
    assertThat(statusOfPlainRequest(config().peerTls(mutual))).isBetween(400, 499);
  }

  private ServerConfig.Builder config() {
    return ServerConfig.builder("a", directory.resolve("a"));
  }

  private Path certificateAndKey() throws Exception {
    X509Bundle own =
        new CertificateBuilder().subject("CN=a").setIsCertificateAuthority(true).buildSelfSigned();
    return Files.writeString(
        directory.resolve("a.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
  }

  private static int statusOfPlainRequest(ServerConfig.Builder config) {
    int port = Ports.free();
    String url = "http://127.0.0.1:" + port;
    config
        .listenPeerUrls(PeerUrls.of("http://0.0.0.0:" + port))
        .advertisePeerUrls(PeerUrls.of(url));
    EtcdServer server = EtcdServer.create(config.build());
    try {
      server.start().block(SOON);
      return HttpClient.newConnection()
          .get()
          .uri(url + "/members")
          .response()
          .blockOptional(SOON)
          .orElseThrow()
          .status()
          .code();
    } finally {
      server.stop().block(SOON);
    }
  }
}
