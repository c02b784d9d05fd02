// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import io.netty.handler.ssl.SslContextBuilder;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.internal.PemFile;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which a command authenticates the members and itself. */
final class TlsOptions {

  static final String FILE_VARIABLE = "RAFTWIRE_SECRET_FILE";
  private static final String TEXT_VARIABLE = "RAFTWIRE_SECRET";

  /** What to do if a member and the tool do not accept each other's credentials. */
  static final String REMEDY =
      "a member with TLS needs an https URL, and --secret-file with its cluster's secret, or --cacert, --cert and --key from its authority";

  @Option(
      names = "--secret-file",
      paramLabel = "FILE",
      description =
          "The cluster's secret; - is the standard input. Default: the file in $RAFTWIRE_SECRET_FILE, or else the text in $RAFTWIRE_SECRET.")
  @Nullable Path secretFile;

  @Option(
      names = "--cacert",
      paramLabel = "PEM",
      description = "The authority of the members' certificates.")
  @Nullable Path trustedCa;

  @Option(
      names = "--cert",
      paramLabel = "PEM",
      description =
          "The client certificate, which must name the address of this machine. Not with --secret-file.")
  @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "PEM",
      description = "The client certificate's private key.")
  @Nullable Path key;

  // Kept, because a pipe can be read only once.
  private @Nullable PeerTls loaded;

  /**
   * Returns a transport with these credentials.
   *
   * @param allowsHttp whether it also dials URLs without TLS, although it has credentials
   */
  TransportFactory transport(boolean allowsHttp) throws SSLException {
    PeerTls tls = tls();
    return tls == null
        ? RaftHttpTransport.factory()
        : RaftHttpTransport.factory(config -> config.tls(tls).allowUnauthenticated(allowsHttp));
  }

  /** Returns the credentials of the options, or else those of the environment, if it has any. */
  @Nullable PeerTls tls() throws SSLException {
    if (loaded == null) {
      loaded = load();
    }
    return loaded;
  }

  /** Returns the file that an option names, where "-" is the standard input. */
  static Path orStandardInput(Path file) {
    return file.toString().equals("-") ? Path.of("/dev/stdin") : file;
  }

  private @Nullable PeerTls load() throws SSLException {
    if (trustedCa == null && certificate == null && key == null) {
      return secretFile == null
          ? fromEnvironment()
          : PeerTls.fromSecret(orStandardInput(secretFile));
    }
    if (secretFile != null) {
      throw new IllegalArgumentException(
          "--secret-file with --cacert, --cert or --key (expected: a secret or certificates)");
    }
    if (certificate != null && key != null) {
      return PeerTls.fromPem(certificate, key).trustedCa(trustedCa).build();
    }
    if (certificate != null || key != null) {
      throw new IllegalArgumentException(
          "only one of --cert and --key is given (expected: both or neither)");
    }
    return PeerTls.of(null, trusting(Objects.requireNonNull(trustedCa)).build());
  }

  /** Returns whether the tool has a secret or a certificate, and so needs consent to dial http. */
  boolean isMutual() throws SSLException {
    return certificate != null || (trustedCa == null && tls() != null);
  }

  private static SslContextBuilder trusting(Path path) {
    PemFile file = PemFile.read("--cacert", path);
    X509Certificate[] authorities = file.certificates();
    // Only the contexts of fromPem apply them, and those need a client certificate.
    if (!file.revocationLists(authorities, false).isEmpty()) {
      throw new IllegalArgumentException(
          "--cacert: "
              + path
              + " has a revocation list (expected: none, or also --cert and --key)");
    }
    return SslContextBuilder.forClient().trustManager(authorities);
  }

  private static @Nullable PeerTls fromEnvironment() {
    String file = System.getenv().getOrDefault(FILE_VARIABLE, "");
    String text = System.getenv().getOrDefault(TEXT_VARIABLE, "");
    if (file.isEmpty() && text.isEmpty()) {
      return null;
    }
    try {
      return file.isEmpty()
          ? PeerTls.fromSecretText(text)
          : PeerTls.fromSecret(orStandardInput(Path.of(file)));
    } catch (IllegalArgumentException e) {
      // The operator may have forgotten that the variable is set.
      throw new IllegalArgumentException(
          "%s, the default of --secret-file: %s"
              .formatted(file.isEmpty() ? TEXT_VARIABLE : FILE_VARIABLE, e.getMessage()),
          e);
    }
  }
}
