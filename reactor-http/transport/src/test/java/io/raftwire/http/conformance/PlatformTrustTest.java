// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.PeerUrl;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.internal.netty.Failures;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.netty.DisposableServer;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;

/** Without TLS settings, peers are verified with the trust store that a JVM reads once. */
@Timeout(120)
@Tag("long")
class PlatformTrustTest {

  @Test
  void theFirstDialDoesNotBlockAndBothIssuerAndHostNameAreVerified(@TempDir Path directory)
      throws Exception {
    X509Bundle trusted = authority("trusted");
    Path store = directory.resolve("trusted.p12");
    try (OutputStream out = Files.newOutputStream(store)) {
      trusted.toKeyStore("secret".toCharArray()).store(out, "secret".toCharArray());
    }
    List<DisposableServer> servers =
        List.of(
            server(trusted, "127.0.0.1"),
            server(trusted, "192.0.2.1"),
            server(authority("unknown"), "127.0.0.1"));
    try {
      Process client =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-Djavax.net.ssl.trustStore=" + store,
                  "-Djavax.net.ssl.trustStorePassword=secret",
                  "-cp",
                  System.getProperty("java.class.path"),
                  PlatformTrustTest.class.getName(),
                  "" + servers.get(0).port(),
                  "" + servers.get(1).port(),
                  "" + servers.get(2).port())
              .redirectErrorStream(true)
              .start();

      assertThat(new String(client.getInputStream().readAllBytes(), UTF_8))
          .doesNotContain("may block: false")
          .containsSubsequence(
              "may block: true",
              "result: 200",
              "result: No subject alternative names matching",
              "result: unable to find valid certification path");
    } finally {
      servers.forEach(DisposableServer::disposeNow);
    }
  }

  private static X509Bundle authority(String name) throws Exception {
    return new CertificateBuilder()
        .subject("CN=" + name)
        .setIsCertificateAuthority(true)
        .ecp256()
        .buildSelfSigned();
  }

  private static DisposableServer server(X509Bundle issuer, String address) throws Exception {
    X509Bundle own =
        new CertificateBuilder()
            .subject("CN=member")
            .addSanIpAddress(address)
            .ecp256()
            .buildIssuedBy(issuer);
    SslContext context = SslContextBuilder.forServer(own.toKeyManagerFactory()).build();
    return HttpServer.create()
        .host("127.0.0.1")
        .secure(spec -> spec.sslContext(context))
        .handle((request, response) -> response.send())
        .bindNow();
  }

  /** Dials each port from a thread that must not block. */
  public static void main(String[] ports) {
    // BlockHound detects the read only sometimes, and only if nothing else has cached the store.
    Security.insertProviderAt(
        new Provider("observer", "1", "") {
          @Override
          public Service getService(String type, String algorithm) {
            if (type.equals("TrustManagerFactory")) {
              System.out.println("may block: " + !Schedulers.isInNonBlockingThread());
            }
            return null;
          }
        },
        1);
    HttpClient client = HttpClient.newConnection();
    for (String port : ports) {
      PeerUrl url = PeerUrl.parse("https://127.0.0.1:" + port);
      Mono.defer(
              () ->
                  RaftHttpTransport.peerClients(client, null).apply(url).get().uri("/").response())
          .subscribeOn(Schedulers.parallel())
          .map(response -> "" + response.status().code())
          .onErrorResume(cause -> Mono.just(Failures.text(cause)))
          .doOnNext(result -> System.out.println("result: " + result))
          .block();
    }
  }
}
