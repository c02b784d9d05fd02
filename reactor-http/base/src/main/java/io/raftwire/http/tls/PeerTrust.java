// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import io.raftwire.http.tls.internal.AllowedNames;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts certificates that are issued by a trusted CA, are not revoked and have an allowed name.
 */
final class PeerTrust extends X509ExtendedTrustManager {

  private final X509ExtendedTrustManager chains;
  private final List<X509Certificate> authorities;
  private final X509CRL[] revocationLists;
  private final AllowedNames names;
  private final boolean allRevoked;

  /**
   * @param authorities the trusted CA certificates; empty to use the platform's trust store
   */
  PeerTrust(X509Certificate[] authorities, X509CRL[] revocationLists, AllowedNames names)
      throws GeneralSecurityException, IOException {
    List<X509Certificate> valid = notRevoked(List.of(authorities), revocationLists);
    this.allRevoked = authorities.length > 0 && valid.isEmpty();
    KeyStore store = null;
    if (authorities.length > 0) {
      store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      // The JDK needs at least one, although check() then refuses every peer.
      for (X509Certificate authority : allRevoked ? List.of(authorities) : valid) {
        store.setCertificateEntry(Integer.toString(store.size()), authority);
      }
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    this.chains = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    this.authorities = List.copyOf(valid);
    this.revocationLists = revocationLists;
    this.names = names;
  }

  AllowedNames names() {
    return names;
  }

  /** Returns whether a CA is among the trusted ones, or is issued by one of them. */
  static boolean hasAuthority(X509Certificate authority, List<X509Certificate> trusted) {
    return hasIssuer(authority, trusted)
        || trusted.stream().anyMatch(one -> one.getPublicKey().equals(authority.getPublicKey()));
  }

  /**
   * Returns the authorities without the revoked intermediate ones, and those that they have issued.
   * A peer could otherwise omit them from its chain.
   */
  private static List<X509Certificate> notRevoked(List<X509Certificate> all, X509CRL[] lists) {
    List<X509Certificate> valid = new ArrayList<>(all);
    valid.removeIf(
        one ->
            !hasIssuer(one, List.of(one))
                && Stream.of(lists).anyMatch(list -> list.getRevokedCertificate(one) != null));
    List<X509Certificate> before;
    do {
      before = List.copyOf(valid);
      List<X509Certificate> issuers = before;
      valid.removeIf(one -> hasIssuer(one, all) && !hasIssuer(one, issuers));
    } while (valid.size() < before.size());
    return valid;
  }

  /**
   * Returns the first certificate of a chain and its issuers, as far as the chain or the trusted
   * CAs have them. Of a CA that was renewed with the same key, only the latest certificate counts.
   */
  List<X509Certificate> path(X509Certificate[] chain) {
    List<X509Certificate> path = new ArrayList<>();
    X509Certificate next = chain[0];
    while (!path.contains(next)) {
      X509Certificate issued = next;
      path.add(issued);
      next =
          Stream.concat(Stream.of(chain), Stream.of(chains.getAcceptedIssuers()))
              .filter(issuer -> hasIssued(issuer, issued))
              .max(Comparator.comparing(X509Certificate::getNotAfter))
              .orElse(issued);
    }
    return path;
  }

  private static boolean hasIssuer(X509Certificate certificate, List<X509Certificate> among) {
    return among.stream().anyMatch(one -> hasIssued(one, certificate));
  }

  // The name does not suffice, because the successor of a revoked CA may have the same one.
  private static boolean hasIssued(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /**
   * Triggers the JDK's blocking initialization before the first real verification, which may run on
   * an event loop.
   */
  void warmUp(X509Certificate[] chain) {
    try {
      checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
    } catch (CertificateException e) {
      // The member's own certificate may be issued by a CA that it does not trust.
    }
  }

  private interface Verification {
    void run() throws CertificateException;
  }

  private void check(X509Certificate[] chain, Verification byJdk) throws CertificateException {
    try {
      byJdk.run();
    } catch (CertificateException e) {
      List<X509Certificate> trusted = List.of(chains.getAcceptedIssuers());
      if (Stream.of(chain).anyMatch(one -> trusted.contains(one) || hasIssuer(one, trusted))) {
        throw e;
      }
      // It has no cause, because the log would show that instead, and the JDK's names no CA.
      throw new CertificateException(foreign(chain[0]));
    }
    if (allRevoked) {
      throw new CertificateException("all trusted CAs are revoked (expected: one that is not)");
    }
    for (X509Certificate certificate : chain) {
      for (X509CRL list : revocationLists) {
        // Expired CRLs apply, as in etcd; the JDK's revocation checker would ignore them.
        X509CRLEntry entry = list.getRevokedCertificate(certificate);
        if (entry != null) {
          throw revoked(certificate, entry);
        }
      }
    }
    names.check(chain[0]);
  }

  private String foreign(X509Certificate certificate) {
    List<String> own = SecretAuthority.fingerprints(authorities);
    List<String> other = SecretAuthority.fingerprints(List.of(certificate));
    String expected =
        own.isEmpty() ? "a chain to a trusted CA" : "the secret " + String.join(" or ", own);
    if (!other.isEmpty()) {
      return "the peer has another secret, %s (expected: %s)".formatted(other.get(0), expected);
    }
    return "the certificate of %s is from another CA, %s (expected: %s)"
        .formatted(
            certificate.getSubjectX500Principal(), certificate.getIssuerX500Principal(), expected)
        .replaceAll("\\p{Cc}", " ");
  }

  private static CertificateException revoked(X509Certificate certificate, X509CRLEntry entry) {
    String text =
        "the peer's certificate of %s, serial number %x, was revoked at %s"
            .formatted(
                certificate.getSubjectX500Principal(),
                certificate.getSerialNumber(),
                entry.getRevocationDate().toInstant());
    // The TLS alert reports this reason to the peer.
    return new CertificateException(
        text, new CertPathValidatorException(text, null, null, -1, BasicReason.REVOKED));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> chains.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    check(chain, () -> chains.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> chains.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    check(chain, () -> chains.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> chains.checkClientTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    check(chain, () -> chains.checkServerTrusted(chain, type));
  }

  // A client withholds a certificate whose CA is not in this list, unless the list is empty. The
  // server could then only log an empty chain.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
