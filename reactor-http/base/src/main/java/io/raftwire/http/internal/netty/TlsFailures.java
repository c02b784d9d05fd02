// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.netty;

import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Recognizes the failures that mean that two sides do not accept each other's credentials. */
public final class TlsFailures {

  /** What both sides need, if only one of them has TLS. */
  public static final String EXPECTED = "(expected: https and the same secret or CA on both sides)";

  // The JDK and BoringSSL report these only in their messages.
  private static final Pattern NO_CERTIFICATE =
      Pattern.compile("Empty client certificate chain|PEER_DID_NOT_RETURN_A_CERTIFICATE");
  // Netty's BoringSSL sends internal_error for a certificate that it does not trust.
  private static final Pattern ALERT =
      Pattern.compile(
          "(?i)alert.*(certificate_[a-z]+|(bad|unsupported)_certificate|unknown_ca|internal_error)");

  private TlsFailures() {}

  /** Returns the cause in an operator's terms, or empty if the failure has another cause. */
  public static Optional<String> explain(Throwable failure) {
    List<Throwable> causes =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    String text = Failures.text(causes.get(causes.size() - 1));
    if (has(causes, NotSslRecordException.class)) {
      return Optional.of("the peer has no TLS " + EXPECTED);
    }
    if (has(causes, CertPathBuilderException.class)) {
      return Optional.of(
          "the peer's certificate is from an unknown CA (expected: the same secret or CA)");
    }
    if (has(causes, CertificateException.class)) {
      return Optional.of(text);
    }
    if (!has(causes, SSLException.class)) {
      return Optional.empty();
    }
    // A context of the application names its CAs, and a client withholds a certificate from
    // another.
    if (NO_CERTIFICATE.matcher(text).find()) {
      return Optional.of(
          "the client has no certificate, or has one from another CA"
              + " (expected: the same secret, or a trusted certificate)");
    }
    return ALERT.matcher(text).find()
        ? Optional.of(
            "the peer does not trust this side (expected: the same secret or CA): " + text)
        : Optional.empty();
  }

  private static boolean has(List<Throwable> causes, Class<? extends Throwable> type) {
    return causes.stream().anyMatch(type::isInstance);
  }
}
