// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.NetUtil;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RawClient;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/**
 * A client connects from 127.0.0.1 with a trusted certificate for some subject alternative name.
 */
@Timeout(60)
@Tag("long")
class ClientAddressTest {

  private final AtomicInteger requestsServed = new AtomicInteger();

  @TempDir Path directory;

  private X509Bundle ca;
  private PeerTls tls;

  @BeforeEach
  void issue() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
    X509Bundle server = PemDirectory.leaf().ecp256().buildIssuedBy(ca);
    tls = new PemDirectory(directory).identity(server).trust(ca).tls().build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "localhost", ""})
  void acceptsACertificateThatCoversTheAddress(String san) throws Exception {
    try (Member member = start(tls)) {
      assertThat(get(member.port(), "/raft/probing", san)).isEqualTo(200);
      assertThat(get(member.port(), "/page", san)).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/raft/probing", "/page"})
  void closesTheConnectionOfAnotherAddress(String path) {
    try (Member member = start(tls)) {
      assertClosed(member.port(), path);
    }
    assertThat(requestsServed).hasValue(0);
  }

  @Test
  void verificationCanBeSkipped() throws Exception {
    try (Member member =
        start(tls.withClientAddressVerification(false).withHostNameVerification(true))) {
      assertThat(get(member.port(), "/raft/probing", "192.0.2.1")).isEqualTo(200);
    }
  }

  @Test
  void appliesOnAnApplicationsServer() throws Exception {
    try (Member member = start(tls)) {
      DisposableServer server =
          HttpServer.create()
              .host("127.0.0.1")
              .secure(spec -> spec.sslContext(tls.serverContext()))
              .route(member.transport().routes())
              .bindNow();
      try {
        assertThat(get(server.port(), "/raft/probing", "localhost")).isEqualTo(200);
        assertClosed(server.port(), "/raft/probing");
      } finally {
        server.disposeNow();
      }
    }
  }

  private void assertClosed(int port, String path) {
    assertThatIOException()
        .isThrownBy(() -> get(port, path, "192.0.2.1"))
        .isNotInstanceOf(SocketTimeoutException.class);
  }

  private Member start(PeerTls serverTls) {
    Member member = Member.create(1, "https", config -> config.tls(serverTls));
    member
        .transport()
        .addRoutes(
            routes ->
                routes.get(
                    "/page",
                    (request, response) ->
                        response.sendString(
                            Mono.just("page " + requestsServed.incrementAndGet()))));
    return member.started();
  }

  private int get(int port, String path, String san) throws Exception {
    CertificateBuilder certificate = new CertificateBuilder().subject("CN=client").ecp256();
    if (NetUtil.isValidIpV4Address(san)) {
      certificate.addSanIpAddress(san);
    } else if (!san.isEmpty()) {
      certificate.addSanDnsName(san);
    }
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        certificate.buildIssuedBy(ca).toKeyManagerFactory().getKeyManagers(),
        new TrustManager[] {ca.toTrustManager()},
        null);
    try (RawClient client =
        RawClient.over(context.getSocketFactory().createSocket("127.0.0.1", port))) {
      return client.head("GET", path, Map.of("Host", "x")).response().status();
    }
  }
}
