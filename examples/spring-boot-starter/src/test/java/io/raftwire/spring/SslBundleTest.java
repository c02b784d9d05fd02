// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.PeerUrls;
import io.raftwire.RaftwireException;
import io.raftwire.group.ClientPort;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.node.RaftNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import reactor.core.publisher.Mono;

@Tag("long")
@Timeout(180)
class SslBundleTest {

  @TempDir private Path directory;

  @Test
  @SuppressWarnings("unchecked")
  void peersAuthenticateEachOtherAndNewConnectionsUseAnUpdatedBundle() throws Exception {
    X509Bundle first = certificate();
    X509Bundle second = certificate();
    SslBundles unchanged = new DefaultSslBundleRegistry("peers", bundle(first));
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("peers", bundle(first));
    List<String> urls =
        Fixtures.freePorts(2).stream().map(port -> "https://127.0.0.1:" + port).toList();
    String url = urls.get(0);
    member(urls, 1, unchanged)
        .run(
            peer ->
                member(urls, 0, bundles)
                    .run(
                        context -> {
                          RaftNode<Long, Long, Sum> node = context.getBean(RaftNode.class);
                          node.found().retryWhen(AFTER_PAUSE).block();
                          assertThat(node.propose(5L).retryWhen(AFTER_PAUSE).block()).isEqualTo(5);
                          assertThat(connect(url, client(first, first)).id()).isEqualTo(node.id());
                          assertRefused(url, trusting(first));
                          assertRefused(url, client(second, first));

                          bundles.updateBundle("peers", bundle(second));
                          assertThat(connect(url, client(second, second)).id())
                              .isEqualTo(node.id());
                          assertRefused(url, client(first, second));
                        }));
  }

  @ParameterizedTest
  @CsvSource({"ecp256, BoringSSL", "ed25519, JDK"})
  void aBundleUsesBoringSslOnlyIfThatSupportsItsKey(CertificateBuilder.Algorithm key, String name)
      throws Exception {
    SslBundles bundles = new DefaultSslBundleRegistry("peers", bundle(certificate(key)));

    assertThat(Bundles.member(bundles, "peers").providerName()).isEqualTo(name);
  }

  @Test
  void theExpiryOfTheBundleHasAMeter() throws Exception {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    SslBundles bundles = new DefaultSslBundleRegistry("peers", bundle(certificate()));
    member(List.of("https://127.0.0.1:0"), 0, bundles)
        .withBean(MeterRegistry.class, () -> meters)
        .run(
            context ->
                assertThat(
                        meters
                            .get("raftwire.certificate.expiry")
                            .timeGauge()
                            .value(TimeUnit.SECONDS))
                    .isBetween(3000.0, 3600.0));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPeerBehindASidecarNeedsAProperty(boolean verify) throws Exception {
    X509Bundle own = certificate();
    X509Bundle elsewhere =
        new CertificateBuilder()
            .subject("CN=elsewhere")
            .addSanIpAddress("10.0.0.2")
            .buildIssuedBy(own);
    String url = "https://127.0.0.1:" + Fixtures.freePorts(1).get(0);
    member(List.of(url), 0, new DefaultSslBundleRegistry("peers", bundle(own)))
        .withPropertyValues("raftwire.verify-client-address=" + verify)
        .run(
            context -> {
              if (verify) {
                assertRefused(url, client(elsewhere, own));
              } else {
                assertThat(connect(url, client(elsewhere, own))).isNotNull();
              }
            });
  }

  @Test
  void anHttpUrlDoesNotBypassTheBundle() throws Exception {
    SslBundles bundles = new DefaultSslBundleRegistry("peers", bundle(certificate()));
    member(List.of("http://127.0.0.1:0"), 0, bundles)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .hasMessageContainingAll("raftwire.url", "expected: https"));
  }

  @Test
  void theClientPortAuthenticatesAndAuthorizesClients() throws Exception {
    X509Bundle own = certificate();
    var trusted = PemSslStore.of(List.of(own.getCertificate()), null);
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("peers", bundle(certificate()));
    bundles.registerBundle("port", bundle(own));
    bundles.registerBundle("anonymous", SslBundle.of(new PemSslStoreBundle(null, trusted)));
    ClientPort.Authorizer noSevens =
        (principal, group, kind, request) -> principal.equals("CN=peer") && !request.equals(7L);
    String url = "https://127.0.0.1:" + Fixtures.freePorts(1).get(0);
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(RaftwireClientAutoConfiguration.class))
            .withBean(SslBundles.class, () -> bundles)
            .withBean(User.class)
            .withPropertyValues("raftwire.client.urls=" + url);
    member(List.of("https://127.0.0.1:0"), 0, bundles)
        .withBean(RaftHttpClientPort.Authorizer.class, () -> noSevens)
        .withPropertyValues(
            "raftwire.client-port.url=" + url,
            "raftwire.client-port.ssl-bundle=port",
            "raftwire.request-timeout=1m")
        .run(
            member -> {
              member.getBean(RaftNode.class).found().block();
              application
                  .withPropertyValues(
                      "raftwire.client.ssl-bundle=anonymous", "raftwire.client.request-timeout=1s")
                  .run(
                      context -> {
                        var group = context.getBean(User.class).client().group(0);
                        // On a slow machine, a request may time out before the handshake fails.
                        assertThatThrownBy(group.propose(1L).retryWhen(AFTER_PAUSE)::block)
                            .isInstanceOf(AccessDeniedException.class);
                        bundles.updateBundle("anonymous", bundle(own));
                        Mono<Long> command = group.propose(5L).retryWhen(AFTER_PAUSE);
                        // A handshake with the former certificate may still be in progress.
                        Fixtures.eventually()
                            .ignoreException(AccessDeniedException.class)
                            .until(() -> command.block() == 5);
                      });
              application
                  .withPropertyValues(
                      "raftwire.client.ssl-bundle=port", "raftwire.client.request-timeout=1m")
                  .run(
                      context ->
                          assertThatThrownBy(
                                  context.getBean(User.class).client().group(0).propose(7L)::block)
                              .hasMessageContaining("denies CN=peer"));
            });
  }

  @ParameterizedTest
  @CsvSource({"ecp256, peer", "ecp256, web", "ed25519, peer", "ed25519, web"})
  void aMemberAndAClientDialWithTheKeyThatTheAliasNames(
      CertificateBuilder.Algorithm key, String alias) throws Exception {
    X509Bundle authority = certificate(key);
    KeyStore keys = KeyStore.getInstance("JKS");
    keys.load(null, null);
    for (String name : List.of("peer", "web")) {
      X509Bundle own =
          new CertificateBuilder().algorithm(key).subject("CN=" + name).buildIssuedBy(authority);
      keys.setKeyEntry(
          name, own.getKeyPair().getPrivate(), "password".toCharArray(), own.getCertificatePath());
    }
    KeyStore trusted = bundle(authority).getStores().getTrustStore();
    SslBundle bundle =
        SslBundle.of(SslStoreBundle.of(keys, "password", trusted), SslBundleKey.of(null, alias));
    SslBundles bundles = new DefaultSslBundleRegistry("peers", bundle);
    PeerTls member = Bundles.member(bundles, "peers");

    for (PeerTls dialing : List.of(member, Bundles.client(bundles, "peers"))) {
      assertThat(principals(member, dialing)).containsExactly("CN=" + alias, "CN=" + alias);
    }
  }

  /** Returns the names that the server and the client present in a handshake. */
  private static List<String> principals(PeerTls server, PeerTls client) throws Exception {
    SslHandler accepting = server.serverContext().newHandler(ByteBufAllocator.DEFAULT);
    SslHandler dialing = client.clientContext().newHandler(ByteBufAllocator.DEFAULT);
    SSLParameters anyHost = dialing.engine().getSSLParameters();
    anyHost.setEndpointIdentificationAlgorithm("");
    dialing.engine().setSSLParameters(anyHost);
    EmbeddedChannel inbound = new EmbeddedChannel(accepting);
    EmbeddedChannel outbound = new EmbeddedChannel(dialing);
    try {
      while (!outbound.outboundMessages().isEmpty()) {
        inbound.writeInbound(outbound.<Object>readOutbound());
        while (!inbound.outboundMessages().isEmpty()) {
          outbound.writeInbound(inbound.<Object>readOutbound());
        }
      }
      return List.of(
          dialing.engine().getSession().getPeerPrincipal().getName(),
          accepting.engine().getSession().getPeerPrincipal().getName());
    } finally {
      inbound.finishAndReleaseAll();
      outbound.finishAndReleaseAll();
    }
  }

  @Test
  void oneAuthorityOnBothPortsIsRefusedUnlessThePeersAreNamed() throws Exception {
    X509Bundle own = certificate();
    DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry("peers", bundle(own));
    bundles.registerBundle("port", bundle(own));
    ApplicationContextRunner member =
        member(List.of("https://127.0.0.1:0"), 0, bundles)
            .withPropertyValues(
                "raftwire.client-port.url=https://127.0.0.1:0",
                "raftwire.client-port.ssl-bundle=port");
    member.run(
        context -> {
          var analysis = new RaftwireFailureAnalyzer().analyze(context.getStartupFailure());
          assertThat(analysis.getDescription()).contains("would also open the peer port");
          assertThat(analysis.getAction()).contains("another CA", "allowedCommonNames");
        });

    Path certificate = Files.writeString(directory.resolve("pem"), own.getCertificatePEM());
    Path key = Files.writeString(directory.resolve("key"), own.getPrivateKeyPEM());
    PeerTls named =
        PeerTls.fromPem(certificate, key).trustedCa(certificate).allowedCommonNames("peer").build();
    RaftwireCustomizer customizer =
        new RaftwireCustomizer() {
          @Override
          public void transport(RaftHttpConfig.Builder builder) {
            builder.tls(named);
          }
        };
    member
        .withPropertyValues("raftwire.ssl-bundle=")
        .withBean(RaftwireCustomizer.class, () -> customizer)
        .run(context -> assertThat(context).hasNotFailed());
  }

  record User(RaftClient<Long, Long, String, Long> client) {}

  private ApplicationContextRunner member(List<String> urls, int index, SslBundles bundles) {
    return new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(RaftwireAutoConfiguration.class))
        .withBean(Sum.class)
        .withBean(SslBundles.class, () -> bundles)
        .withPropertyValues(
            "raftwire.directory=" + directory.resolve("member-" + index),
            "raftwire.url=" + urls.get(index),
            "raftwire.initial-members=" + String.join(",", urls),
            "raftwire.ssl-bundle=peers",
            "raftwire.exit-on-termination=false");
  }

  private static void assertRefused(String url, SslContextBuilder client) {
    assertThatThrownBy(() -> connect(url, client)).isInstanceOf(RaftwireException.class);
  }

  private static RaftAdmin connect(String url, SslContextBuilder client) throws SSLException {
    PeerTls tls = PeerTls.of(null, client.build());
    return RaftAdmin.connect(
            RaftHttpTransport.factory(config -> config.tls(tls)),
            PeerUrls.of(url),
            Duration.ofSeconds(30))
        .block();
  }

  private static SslContextBuilder trusting(X509Bundle server) {
    return SslContextBuilder.forClient().trustManager(server.getCertificate());
  }

  private static SslContextBuilder client(X509Bundle own, X509Bundle server) {
    return trusting(server).keyManager(own.getKeyPair().getPrivate(), own.getCertificate());
  }

  private static SslBundle bundle(X509Bundle own) {
    var chain = List.of(own.getCertificate());
    return SslBundle.of(
        new PemSslStoreBundle(
            PemSslStore.of(chain, own.getKeyPair().getPrivate()), PemSslStore.of(chain, null)));
  }

  private static X509Bundle certificate() throws Exception {
    return certificate(CertificateBuilder.Algorithm.ecp256);
  }

  private static X509Bundle certificate(CertificateBuilder.Algorithm key) throws Exception {
    return new CertificateBuilder()
        .algorithm(key)
        .subject("CN=peer")
        .addSanIpAddress("127.0.0.1")
        .notBefore(Instant.now().minusSeconds(60))
        .notAfter(Instant.now().plusSeconds(3600))
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }
}
