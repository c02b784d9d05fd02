// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import io.netty.util.NetUtil;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The names that are allowed in a peer's certificate.
 *
 * @param hosts true for host names and IP addresses, false for common names
 * @param names the names, of which one must match; empty to allow any name
 */
public record AllowedNames(boolean hosts, List<String> names) {

  // Subject alternative name types (RFC 5280, 4.2.1.6).
  private static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  public AllowedNames {
    if (names.stream().anyMatch(String::isBlank)) {
      throw new IllegalArgumentException(
          "allowed names of peers: " + names + " (expected: none is blank)");
    }
  }

  /** Throws unless the certificate has one of the names. */
  public void check(X509Certificate certificate) throws CertificateException {
    if (names.isEmpty()) {
      return;
    }
    if (hosts) {
      Collection<List<?>> sans = certificate.getSubjectAlternativeNames();
      Collection<List<?>> alternatives = sans == null ? List.of() : sans;
      if (names.stream().noneMatch(host -> alternatives.stream().anyMatch(a -> matches(host, a)))) {
        throw refused("hosts " + alternatives.stream().map(name -> name.get(1)).toList());
      }
    } else if (!names.contains(CommonName.of(certificate))) {
      throw refused("common name \"" + CommonName.of(certificate) + "\"");
    }
  }

  private CertificateException refused(String found) {
    return new CertificateException(
        "the peer's certificate is for the " + found + " (expected: one of " + names + ")");
  }

  /** Matches as in RFC 6125, 6.4: case-insensitively, with a wildcard for the whole first label. */
  private static boolean matches(String host, List<?> alternative) {
    String name = String.valueOf(alternative.get(1));
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return alternative.get(0).equals(IP_ADDRESS)
          && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
    }
    int dot = host.indexOf('.');
    return alternative.get(0).equals(DNS_NAME)
        && (name.equalsIgnoreCase(host)
            || (dot > 0 && name.equalsIgnoreCase("*" + host.substring(dot))));
  }
}
