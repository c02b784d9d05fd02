// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.examples.etcd.rpc.server.ApiServer;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS flags for client connections. */
final class ClientTlsOptions {

  @Option(
      names = "--cert-file",
      paramLabel = "PEM",
      description = "Server certificate. Changes are reloaded within a minute.")
  private @Nullable Path certFile;

  @Option(names = "--key-file", paramLabel = "PEM", description = "Its private key.")
  private @Nullable Path keyFile;

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "PEM",
      description = "CA certificates for verifying clients.")
  private @Nullable Path trustedCaFile;

  @Option(names = "--client-cert-auth", description = "Require a client certificate.")
  boolean clientCertAuth;

  @Option(
      names = "--client-crl-file",
      paramLabel = "FILE",
      description = "Certificate revocation lists for client certificates.")
  private @Nullable Path crlFile;

  @Option(
      names = "--client-cert-allowed-hostname",
      paramLabel = "HOST,...",
      description = "Host names for which client certificates must be valid.")
  private @Nullable String allowedHostNames;

  // In etcd, only the configuration file has this setting.
  @Option(names = "--client-cert-allowed-cn", hidden = true)
  private @Nullable String allowedCommonNames;

  /** Returns whether a certificate or a key is configured. */
  boolean hasIdentity() {
    return certFile != null || keyFile != null;
  }

  /** Returns whether client certificates are required. As in etcd, either flag enables that. */
  boolean requiresClientCert() {
    return clientCertAuth || trustedCaFile != null;
  }

  /**
   * Returns the TLS configuration.
   *
   * @param settings applied to every SSL context
   */
  PeerTls tls(Consumer<SslContextBuilder> settings) {
    if (certFile == null || keyFile == null) {
      throw new StartupException(
          "--cert-file %s, --key-file %s (expected: both)".formatted(certFile, keyFile));
    }
    return PeerTls.fromPem(certFile, keyFile)
        .trustedCa(trustedCaFile)
        .clientAuth(requiresClientCert())
        .revocationLists(crlFile)
        .allowedCommonNames(PeerTlsOptions.names(allowedCommonNames))
        .allowedHostNames(PeerTlsOptions.names(allowedHostNames))
        .configure(ApiServer::forHttp2)
        .configure(settings)
        .build();
  }
}
