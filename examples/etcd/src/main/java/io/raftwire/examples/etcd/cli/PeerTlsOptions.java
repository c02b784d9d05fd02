// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.http.tls.PeerTls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS flags for peer connections. */
public final class PeerTlsOptions {

  @Option(
      names = "--peer-cert-file",
      paramLabel = "PEM",
      description = "This member's certificate.")
  private @Nullable Path certFile;

  @Option(names = "--peer-key-file", paramLabel = "PEM", description = "Its private key.")
  private @Nullable Path keyFile;

  @Option(
      names = "--peer-client-cert-file",
      paramLabel = "PEM",
      description = "Certificate for dialing peers. Default: --peer-cert-file")
  private @Nullable Path clientCertFile;

  @Option(names = "--peer-client-key-file", paramLabel = "PEM", description = "Its private key.")
  private @Nullable Path clientKeyFile;

  @Option(
      names = "--peer-trusted-ca-file",
      paramLabel = "PEM",
      description = "CA certificates for verifying peers.")
  private @Nullable Path trustedCaFile;

  @Option(
      names = "--peer-crl-file",
      paramLabel = "FILE",
      description = "Certificate revocation lists for peer certificates.")
  private @Nullable Path crlFile;

  @Option(
      names = "--peer-client-cert-auth",
      arity = "0..1",
      paramLabel = "true|false",
      fallbackValue = "true",
      description = "Require a client certificate from connecting peers.")
  private boolean clientCertAuth;

  @Option(
      names = "--peer-skip-client-san-verification",
      arity = "0..1",
      paramLabel = "true|false",
      fallbackValue = "true",
      description = "Do not verify a connecting member's address against its certificate's SANs.")
  private boolean skipClientSanVerification;

  @Option(
      names = "--peer-cert-allowed-cn",
      paramLabel = "NAME,...",
      description = "Allowed common names of peer certificates.")
  private @Nullable String allowedCommonNames;

  @Option(
      names = "--peer-cert-allowed-hostname",
      paramLabel = "HOST,...",
      description = "Host names for which peer certificates must be valid.")
  private @Nullable String allowedHostNames;

  /** Returns whether a certificate is configured. */
  public boolean isGiven() {
    return certFile != null;
  }

  /** Returns whether a certificate or a key is configured. */
  boolean hasIdentity() {
    return certFile != null || keyFile != null;
  }

  /** Adds a problem for each flag that lacks a flag it depends on. */
  public void check(List<String> problems) {
    String certificate = "--peer-cert-file";
    needs("--peer-cert-file", certFile, "--peer-key-file", keyFile != null, problems);
    needs("--peer-key-file", keyFile, certificate, isGiven(), problems);
    String clientCert = "--peer-client-cert-file";
    needs(clientCert, clientCertFile, "--peer-client-key-file", clientKeyFile != null, problems);
    needs("--peer-client-key-file", clientKeyFile, clientCert, clientCertFile != null, problems);
    needs("--peer-trusted-ca-file", trustedCaFile, certificate, isGiven(), problems);
    needs("--peer-crl-file", crlFile, certificate, isGiven(), problems);
    needs(
        "--peer-client-cert-auth",
        clientCertAuth ? "true" : null,
        certificate,
        isGiven(),
        problems);
    String ca = "--peer-trusted-ca-file";
    needs("--peer-cert-allowed-cn", allowedCommonNames, ca, requiresClientCert(), problems);
    needs("--peer-cert-allowed-hostname", allowedHostNames, ca, requiresClientCert(), problems);
  }

  /** Adds a problem if a flag is set without the other flag that it requires. */
  public static void needs(
      String flag,
      @Nullable Object value,
      String other,
      boolean otherIsSet,
      List<String> problems) {
    if (value != null && !otherIsSet) {
      problems.add("%s: %s (expected: %s as well)".formatted(flag, value, other));
    }
  }

  /** Returns whether client certificates are required. As in etcd, either flag enables that. */
  boolean requiresClientCert() {
    return clientCertAuth || trustedCaFile != null;
  }

  /**
   * Returns the TLS configuration, or null if no flag is set.
   *
   * @param settings applied to every SSL context
   * @throws IllegalArgumentException if a required flag is missing, or a file cannot be used
   */
  public @Nullable PeerTls tls(Consumer<SslContextBuilder> settings) {
    List<String> problems = new ArrayList<>();
    check(problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", problems));
    }
    if (certFile == null || keyFile == null) {
      return null;
    }
    return PeerTls.fromPem(certFile, keyFile)
        .clientCertificate(
            Objects.requireNonNullElse(clientCertFile, certFile),
            Objects.requireNonNullElse(clientKeyFile, keyFile))
        .trustedCa(trustedCaFile)
        .revocationLists(crlFile)
        .clientAuth(requiresClientCert())
        .allowedCommonNames(names(allowedCommonNames))
        .allowedHostNames(names(allowedHostNames))
        .configure(settings)
        .build()
        .withClientAddressVerification(!skipClientSanVerification);
  }

  // Not split by picocli, which would parse "," as an empty list, and that allows any name.
  static String[] names(@Nullable String list) {
    return list == null ? new String[0] : list.split(",", -1);
  }
}
