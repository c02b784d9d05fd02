// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static io.raftwire.http.tls.PemDirectory.leaf;
import static io.raftwire.http.tls.PemDirectory.revocationList;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.pkitesting.X509Bundle;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.DisposableServer;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.server.HttpServer;
import reactor.netty.resources.ConnectionProvider;

/** Tests peer authorization on an application's server that accepts every client. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@Tag("long")
class RefuseTest {

  private static final Duration WAIT = Duration.ofSeconds(30);

  private static X509Bundle ca;
  private static X509Bundle member;

  private final AtomicInteger verifications = new AtomicInteger();
  // With one connection, and so one session.
  private final ConnectionProvider connections = ConnectionProvider.create("refuse", 1);

  @TempDir Path directory;

  private PemDirectory files;
  private volatile PeerTls tls;
  private DisposableServer server;

  @BeforeAll
  static void issue() throws Exception {
    ca = PemDirectory.ca("CN=peer-ca");
    member = leaf().ecp256().buildIssuedBy(ca);
  }

  @BeforeEach
  void serve() throws Exception {
    files = new PemDirectory(directory).identity(member).trust(ca).writeCrls(revocationList(ca));
    tls =
        files
            .tls()
            .revocationLists(files.revocationLists())
            .allowedCommonNames("member", "second")
            .build();
    SslContext permissive = server(ClientAuth.OPTIONAL);
    server = newServer().secure(spec -> spec.sslContext(permissive)).bindNow(WAIT);
  }

  @AfterEach
  void close() {
    connections.disposeLater().block(WAIT);
    server.disposeNow(WAIT);
  }

  @Test
  void aMemberIsAcceptedAndVerifiedOnce() throws Exception {
    HttpClient client = clientWith(member);
    for (int i = 0; i < 3; i++) {
      assertThat(responseBody(client)).isEqualTo("welcome");
    }
    assertThat(verifications).hasValue(1);
  }

  @Test
  void aClientWithoutACertificateIsRefused() throws Exception {
    assertThat(responseBody(clientWithoutCertificate()))
        .isEqualTo("the peer presented no certificate (expected: a client certificate)");
  }

  @Test
  void aPlaintextClientIsRefused() {
    DisposableServer plain = newServer().bindNow(WAIT);
    assertThat(responseBody(HttpClient.create(connections).remoteAddress(plain::address)))
        .isEqualTo("the connection has no TLS (expected: TLS with a client certificate)");
    plain.disposeNow(WAIT);
  }

  @Test
  void aCertificateOfAnotherCaIsRefused() throws Exception {
    X509Bundle untrusted = leaf().ecp256().buildIssuedBy(PemDirectory.ca("CN=peer-ca"));
    assertThat(responseBody(clientWith(untrusted)))
        .startsWith(
            "the peer's certificate is not trusted: the certificate of CN=member is from another CA");
  }

  @Test
  void aCertificateOfAnotherNameIsRefused() throws Exception {
    X509Bundle other = leaf().subject("CN=other").ecp256().buildIssuedBy(ca);
    assertThat(responseBody(clientWith(other)))
        .isEqualTo(
            "the peer's certificate is not trusted: the peer's certificate is for the common name"
                + " \"other\" (expected: one of [member, second])");
  }

  // The server accepts any certificate, as a connection does that was opened before the expiry.
  @Test
  void anExpiredCertificateIsRefusedAlsoIfOnlyTheHandshakeVerifiesIt() throws Exception {
    Instant expiry = Instant.parse("2020-01-02T00:00:00Z");
    X509Bundle expired =
        leaf().notBefore(expiry.minusSeconds(60)).notAfter(expiry).ecp256().buildIssuedBy(ca);
    tls = PeerTls.of(server(ClientAuth.REQUIRE), null);

    assertThat(responseBody(clientWith(expired)))
        .isEqualTo("the peer's certificate has expired at " + expiry);
  }

  @Test
  void changedFilesApplyToOpenConnections() throws Exception {
    HttpClient client = clientWith(member);
    assertThat(responseBody(client)).isEqualTo("welcome");
    files.writeCrls(revocationList(ca, member));
    assertThat(tls.reload()).isTrue();
    assertThat(responseBody(client)).contains("was revoked at");
    assertThat(responseBody(client)).contains("was revoked at");
    assertThat(verifications).hasValue(2);
    files.writeCrls(revocationList(ca));
    assertThat(tls.reload()).isTrue();
    assertThat(responseBody(client)).isEqualTo("welcome");
  }

  @Test
  void everyClientIsAcceptedUnlessCertificatesAreRequired() throws Exception {
    tls = files.tls().clientAuth(false).build();
    assertThat(responseBody(clientWithoutCertificate())).isEqualTo("welcome");
    assertThat(tls.refuse(null)).isEmpty();
  }

  @Test
  void suppliedContextsUseTheServersClientAuth() throws Exception {
    assertThat(PeerTls.of(null, null).refuse(null)).isEmpty();
    assertThat(PeerTls.of(server(ClientAuth.OPTIONAL), null).refuse(null)).isEmpty();
    tls = PeerTls.of(server(ClientAuth.REQUIRE), null);
    assertThat(tls.refuse(null).orElseThrow()).startsWith("the connection has no TLS");
    assertThat(responseBody(clientWith(member))).isEqualTo("welcome");
  }

  // ---- helpers

  private static SslContext server(ClientAuth clientAuth) throws Exception {
    return SslContextBuilder.forServer(member.toKeyManagerFactory())
        .clientAuth(clientAuth)
        .trustManager(InsecureTrustManagerFactory.INSTANCE)
        .build();
  }

  private HttpServer newServer() {
    return HttpServer.create()
        .host("127.0.0.1")
        .port(0)
        .handle(
            (request, response) -> {
              AtomicReference<String> refusal = new AtomicReference<>();
              request.withConnection(
                  connection -> refusal.set(tls.refuse(session(connection)).orElse("welcome")));
              return response.sendString(Mono.just(refusal.get()));
            });
  }

  private SSLSession session(Connection connection) {
    SslHandler handler = connection.channel().pipeline().get(SslHandler.class);
    return handler == null ? null : counted(handler.engine().getSession());
  }

  /** Counts the reads of the peer certificates. */
  private SSLSession counted(SSLSession session) {
    return (SSLSession)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {SSLSession.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("getPeerCertificates")) {
                verifications.incrementAndGet();
              }
              try {
                return method.invoke(session, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private HttpClient clientWith(X509Bundle certificate) throws Exception {
    return client(SslContextBuilder.forClient().keyManager(certificate.toKeyManagerFactory()));
  }

  private HttpClient clientWithoutCertificate() throws Exception {
    return client(SslContextBuilder.forClient());
  }

  private HttpClient client(SslContextBuilder builder) throws Exception {
    // Ensures that the first certificate verification is the server's, on its event loop.
    SslContext context = builder.trustManager(InsecureTrustManagerFactory.INSTANCE).build();
    return HttpClient.create(connections)
        .remoteAddress(server::address)
        .secure(spec -> spec.sslContext(context));
  }

  private static String responseBody(HttpClient client) {
    return client.get().uri("/").responseContent().aggregate().asString().block(WAIT);
  }
}
