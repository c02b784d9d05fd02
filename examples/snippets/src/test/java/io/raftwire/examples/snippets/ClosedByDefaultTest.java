// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.group.ClientPort;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which ports a transport, a node and a host refuse to open. Nothing connects to them. */
@Tag("long")
class ClosedByDefaultTest {

  private static final Consumer<RaftHttpConfig.Builder> DEFAULTS = http -> {};

  private final int port = Ports.free();
  private final int clientPort = Ports.free();

  @TempDir private Path directory;

  interface Kind extends Function<SumMember.Settings, SumMember> {}

  static Stream<Named<Kind>> kinds() {
    return Stream.of(Named.of("node", SumMember::node), Named.of("host", SumMember::host));
  }

  @Test
  void aTransportOnAllAddressesFailsItsStartAndReleasesItsPort() throws IOException {
    // Not even the operator that skips errors can keep the port open.
    assertOpenPortIsRefused(
        () -> transport("http://0.0.0.0:", DEFAULTS).start().onErrorContinue((e, v) -> {}).block());

    new ServerSocket(port).close();
  }

  @Test
  void tlsWithoutClientCertificatesIsNoAuthentication() throws IOException {
    PeerTls tls = certificate("cluster").build();

    assertOpenPortIsRefused(
        () -> transport("https://0.0.0.0:", http -> http.tls(tls)).start().block());
  }

  @Test
  void aSecretNeedsAnHttpsUrl() throws IOException {
    PeerTls tls = secret("cluster");

    assertThatThrownBy(() -> transport("http://0.0.0.0:", http -> http.tls(tls)).start().block())
        .hasMessageContainingAll("the URL has no TLS", "use https");
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aNameInTheUrlOpensAllAddressesAndSoNeedsASecretOrTheOption(Kind kind) throws IOException {
    assertOpenPortIsRefused(() -> startAndStop(kind, "http://raft.invalid:", DEFAULTS, null));

    startAndStop(kind, "http://localhost:", DEFAULTS, null);
    PeerTls tls = secret("cluster");
    Consumer<RaftHttpConfig.Builder> secured = everywhere("https").andThen(http -> http.tls(tls));
    startAndStop(kind, "https://127.0.0.1:", secured, null);
    Consumer<RaftHttpConfig.Builder> trusted =
        everywhere("http").andThen(http -> http.allowUnauthenticated(true));
    startAndStop(kind, "http://127.0.0.1:", trusted, null);
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aLoopbackUrlDoesNotExcuseItsListenUrl(Kind kind) {
    assertOpenPortIsRefused(
        () -> startAndStop(kind, "http://127.0.0.1:", everywhere("http"), null));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aClientPortNeedsAuthenticationOfItsOwn(Kind kind) throws IOException {
    Consumer<RaftHttpConfig.Builder> trusted = http -> http.allowUnauthenticated(true);
    for (RaftHttpClientPort.Builder open :
        List.of(
            clients("http"),
            clients("http").authorizer((principal, group, type, request) -> true),
            clients("http").authenticator((certificate, authorization) -> null),
            clients("https").tls(certificate("clients").build()))) {
      assertOpenPortIsRefused(() -> startAndStop(kind, "http://127.0.0.1:", trusted, open.build()));
    }
    for (RaftHttpClientPort.Builder closed :
        List.of(
            clients("http").allowUnauthenticated(true),
            clients("https")
                .tls(certificate("clients").build())
                .authenticator((certificate, authorization) -> null),
            RaftHttpClientPort.builder(Ports.freeUrl() + "\r\n")
                .authenticator((certificate, authorization) -> null),
            clients("https").tls(secret("clients")))) {
      startAndStop(kind, "http://127.0.0.1:", DEFAULTS, closed.build());
    }
  }

  @Test
  void noTokenGoesToAHolderOfTheClientsSecret() throws IOException {
    PeerTls exported = certificate("clients").trustedCa(pem("clients", "ca.pem")).build();

    for (PeerTls tls : List.of(secret("clients"), exported)) {
      assertThatThrownBy(clients("https").tls(tls).authenticator((certificate, token) -> "")::build)
          .hasMessageContaining("could pose as the port");
      assertThatThrownBy(RaftHttpConnector.builder().tls(tls).authorization(() -> "a")::build)
          .hasMessageContaining("could pose as a port");
    }
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void aClientsCredentialMustNotOpenThePeerPort(Kind kind) throws Exception {
    PeerTls secret = secret("cluster");
    PeerTls clientSecret = secret("clients");
    String both = Files.readString(file("clients")) + Files.readString(file("cluster"));
    PeerTls.Builder authority = certificate("cluster").trustedCa(pem("cluster", "ca.pem"));
    PeerTls given = PeerTls.of(secret.serverContext(), secret.clientContext());

    assertSharedTrustIsRefused(kind, secret, secret("cluster"));
    assertSharedTrustIsRefused(kind, secret, PeerTls.fromSecretText(both));
    assertSharedTrustIsRefused(kind, authority.build(), authority.build());
    assertSharedTrustIsRefused(kind, secret, authority.build());
    assertSharedTrustIsRefused(kind, given, given);
    assertSharedTrustIsRefused(kind, secret, withKnownCa(secret("cluster"), "cluster"));
    withBothPorts(kind, secret, withKnownCa(clientSecret, "clients"));
    withBothPorts(kind, secret, clientSecret);
    withBothPorts(kind, secret, certificate("cluster").build());
    PeerTls anyName = authority.build();
    PeerTls named = authority.allowedCommonNames("member", "operator").build();
    withBothPorts(kind, named, anyName);
    assertSharedTrustIsRefused(kind, named, named);
    assertSharedTrustIsRefused(kind, named, secret);
    assertSharedTrustIsRefused(kind, named, authority.allowedCommonNames("operator").build());
    withBothPorts(kind, named, authority.allowedCommonNames("member", "client").build());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void noReloadGivesBothPortsOneSecret(Kind kind) throws IOException {
    PeerTls peers = secret("cluster");
    PeerTls clients = secret("clients");
    String url = "https://127.0.0.1:" + port;
    Optional<ClientPort> clientPort = Optional.of(loopbackClients(clients));
    SumMember member =
        kind.apply(
            new SumMember.Settings(
                directory.resolve("data"), url, url, http -> http.tls(peers), clientPort));
    String before = peers + " " + clients;
    String ofPeers = Files.readString(file("cluster"));
    String ofClients = Files.readString(file("clients"));

    Files.writeString(file("cluster"), ofPeers + ofClients);
    Files.writeString(file("clients"), ofClients + ofPeers);

    for (PeerTls tls : List.of(peers, clients)) {
      assertThatThrownBy(tls::reload).hasMessageContaining("would also open the peer port");
    }
    assertThat(peers + " " + clients).isEqualTo(before);
    member.stop().block();
    peers.reload();
    assertThat(peers + " " + clients).isNotEqualTo(before);
  }

  private PeerTls withKnownCa(PeerTls tls, String name) throws Exception {
    try (InputStream in = Files.newInputStream(pem(name, "ca.pem"))) {
      var ca = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      return PeerTls.of(tls.serverContext(), tls.clientContext(), List.of(ca));
    }
  }

  private ClientPort loopbackClients(PeerTls tls) {
    return RaftHttpClientPort.builder("https://127.0.0.1:" + clientPort).tls(tls).build();
  }

  private void assertSharedTrustIsRefused(Kind kind, PeerTls peers, PeerTls clients) {
    assertThatThrownBy(() -> withBothPorts(kind, peers, clients))
        .hasMessageContaining("a client's credential would also open the peer port");
  }

  private void withBothPorts(Kind kind, PeerTls peers, PeerTls clients) throws IOException {
    startAndStop(kind, "https://127.0.0.1:", http -> http.tls(peers), loopbackClients(clients));
  }

  private static void assertOpenPortIsRefused(ThrowingCallable start) {
    assertThatThrownBy(start)
        .isInstanceOf(RaftwireException.class)
        .hasMessageContainingAll(
            "without authentication", "PeerTls.fromSecret", "allowUnauthenticated(true)");
  }

  private void startAndStop(
      Kind kind, String host, Consumer<RaftHttpConfig.Builder> http, ClientPort clients)
      throws IOException {
    Path data = Files.createTempDirectory(directory, "data");
    String url = host + port;
    SumMember member =
        kind.apply(new SumMember.Settings(data, url, url, http, Optional.ofNullable(clients)));
    assertThatThrownBy(() -> new ServerSocket(port).close()).isInstanceOf(IOException.class);
    member.stop().block();
  }

  private RaftHttpTransport transport(String host, Consumer<RaftHttpConfig.Builder> settings) {
    RaftHttpConfig.Builder config =
        RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1))
            .listenUrls(PeerUrls.of(host + port));
    settings.accept(config);
    return RaftHttpTransport.create(config.build());
  }

  private Consumer<RaftHttpConfig.Builder> everywhere(String scheme) {
    return http -> http.listenUrls(PeerUrls.of(scheme + "://0.0.0.0:" + port));
  }

  private RaftHttpClientPort.Builder clients(String scheme) {
    return RaftHttpClientPort.builder(scheme + "://raft.invalid:" + clientPort);
  }

  private PeerTls secret(String name) throws IOException {
    return PeerTls.fromSecret(file(name));
  }

  private Path file(String name) throws IOException {
    Path file = directory.resolve(name + ".secret");
    if (Files.notExists(file)) {
      SecretFile.create(file);
      SecretFile.export(file, List.of("127.0.0.1"), directory.resolve(name));
    }
    return file;
  }

  private Path pem(String name, String file) throws IOException {
    assertThat(file(name)).exists();
    return directory.resolve(name).resolve(file);
  }

  private PeerTls.Builder certificate(String name) throws IOException {
    return PeerTls.fromPem(pem(name, "peer.pem"), pem(name, "peer.key"));
  }
}
