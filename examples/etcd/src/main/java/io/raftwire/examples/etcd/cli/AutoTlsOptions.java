// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.internal.Pem;
import io.raftwire.http.tls.internal.PemFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The flags for TLS with self-signed certificates, which prevents eavesdropping but not
 * impersonation.
 */
final class AutoTlsOptions {

  @Option(
      names = "--auto-tls",
      description = "Generate a certificate for client TLS if --cert-file is not set.")
  private boolean clients;

  @Option(
      names = "--peer-auto-tls",
      description = "Generate a certificate for peer TLS if --peer-cert-file is not set.")
  private boolean peers;

  @Option(
      names = "--self-signed-cert-validity",
      paramLabel = "YEARS",
      description = "Validity period of generated certificates.")
  private int years = 1;

  /**
   * Returns the client TLS configuration for the given hosts, or null without {@code --auto-tls}.
   *
   * @param settings applied to every SSL context
   */
  @Nullable PeerTls clients(
      Path dataDir, List<String> hosts, Consumer<SslContextBuilder> settings) {
    if (!clients) {
      return null;
    }
    SelfSigned selfSigned = selfSigned(dataDir, "client", hosts);
    return PeerTls.fromPem(selfSigned.certificate(), selfSigned.key())
        .configure(ApiServer::forHttp2)
        .configure(settings)
        .build();
  }

  /**
   * Returns the peer TLS configuration, which trusts any certificate, or null without {@code
   * --peer-auto-tls}.
   */
  @Nullable PeerTls peers(Path dataDir, List<String> hosts, Consumer<SslContextBuilder> settings) {
    if (!peers) {
      return null;
    }
    SelfSigned selfSigned = selfSigned(dataDir, "peer", hosts);
    X509Certificate[] chain =
        PemFile.read("--peer-auto-tls", selfSigned.certificate()).certificates();
    PrivateKey key =
        Pem.privateKey(PemFile.read("--peer-auto-tls", selfSigned.key()), chain[0].getPublicKey());
    SslContextBuilder server = SslContextBuilder.forServer(key, chain);
    // etcd generates P-521 keys, whose signatures BoringSSL cannot verify.
    SslContextBuilder client =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.JDK)
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .keyManager(key, chain);
    // As in PeerTls.fromPem: PKCS12 would spend time on protecting a key that stays in memory.
    settings.accept(server.keyStoreType("JKS"));
    settings.accept(client.keyStoreType("JKS"));
    try {
      return PeerTls.of(server.build(), client.build()).withHostNameVerification(false);
    } catch (SSLException e) {
      throw new StartupException("--peer-auto-tls: " + e.getMessage(), e);
    }
  }

  /**
   * Refuses https URLs that other machines could reach. Call it if the flags require client
   * certificates but name no certificate file, because a generated one comes without that check.
   *
   * @param prefix that of the port's flags
   */
  static void requireLocal(PeerUrls listen, String prefix) {
    for (PeerUrl url : listen.urls()) {
      if (url.secure() && url.socketPath().isEmpty() && !isLoopback(url.host())) {
        throw new StartupException(
            ("cannot listen on %1$s: client certificates would not be checked (expected:"
                    + " %2$scert-file, or neither %2$sclient-cert-auth nor %2$strusted-ca-file)")
                .formatted(url, prefix));
      }
    }
  }

  private static boolean isLoopback(String host) {
    InetAddress address = new InetSocketAddress(host, 0).getAddress();
    return address != null && address.isLoopbackAddress();
  }

  private SelfSigned selfSigned(Path dataDir, String kind, List<String> hosts) {
    return SelfSigned.in(dataDir.resolve("fixtures").resolve(kind), hosts, years);
  }
}
