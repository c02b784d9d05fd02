// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * The contents of a file with certificates, certificate revocation lists (CRLs) or keys: PEM blocks
 * with optional text around them, or DER. Lines that begin with {@code #} are comments. Every error
 * is an {@link IllegalArgumentException} that names the file.
 *
 * @param purpose describes the file in error messages
 * @param text the contents, one character per byte
 */
public record PemFile(String purpose, Path path, String text) {

  /** Reads a file. Blocks. */
  public static PemFile read(String purpose, Path path) {
    try {
      return new PemFile(purpose, path, Files.readString(path, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          purpose + ": " + path + " (expected: a readable file): " + e, e);
    }
  }

  /** Parses all certificates, without duplicates. The file must contain at least one. */
  public X509Certificate[] certificates() {
    try {
      return notEmpty(all(X509Certificate.class)).toArray(new X509Certificate[0]);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw invalid("a PEM file with certificates", e);
    }
  }

  /**
   * Parses all CRLs.
   *
   * @param authorities the trusted CAs; a CRL that names one as its issuer must be signed by it
   * @param dedicated whether the file was given for its CRLs, so that it must contain one
   */
  public List<X509CRL> revocationLists(X509Certificate[] authorities, boolean dedicated) {
    try {
      List<X509CRL> lists = all(X509CRL.class);
      for (X509CRL list : lists) {
        verify(list, authorities);
      }
      // An operator may believe that a member is revoked once its certificate is in this file.
      for (X509Certificate one : all(X509Certificate.class)) {
        if (dedicated && one.getBasicConstraints() < 0 && !List.of(authorities).contains(one)) {
          throw new CRLException(
              "the certificate of " + one.getSubjectX500Principal() + " is no list");
        }
      }
      return dedicated ? notEmpty(lists) : lists;
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw invalid("a PEM or DER file with lists of the trusted CA", e);
    }
  }

  private static void verify(X509CRL list, X509Certificate[] authorities)
      throws GeneralSecurityException {
    GeneralSecurityException failure = null;
    for (X509Certificate authority : authorities) {
      if (authority.getSubjectX500Principal().equals(list.getIssuerX500Principal())) {
        try {
          list.verify(authority.getPublicKey());
          return;
        } catch (GeneralSecurityException e) {
          failure = e;
        }
      }
    }
    // If no issuer matches, the CRL is from an intermediate CA, whose certificate only peers have.
    if (failure != null) {
      throw failure;
    }
  }

  /** Parses the certificates and CRLs under any label, and returns those of one type. */
  private <T> List<T> all(Class<T> type) throws CertificateException {
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    List<Object> all = new ArrayList<>();
    for (PemBlock block : PemBlock.parse(text)) {
      int before = all.size();
      CertificateException failure =
          new CertificateException(
              block + " is damaged, or unsupported like PKCS#12 and OpenSSL's trust settings");
      // PKCS#7 may contain both.
      try {
        all.addAll(factory.generateCertificates(new ByteArrayInputStream(block.bytes())));
      } catch (CertificateException e) {
        failure.addSuppressed(e);
      }
      try {
        all.addAll(factory.generateCRLs(new ByteArrayInputStream(block.bytes())));
      } catch (CRLException e) {
        failure.addSuppressed(e);
      }
      boolean other = block.label().matches("(?i).*(KEY|PARAMETERS|REQUEST).*");
      if (all.size() == before && !other && !block.isPrivateKey()) {
        throw failure;
      }
    }
    return all.stream().filter(type::isInstance).map(type::cast).distinct().toList();
  }

  /** Fails if nothing was found, and then names the blocks that the file has instead. */
  <T> List<T> notEmpty(List<T> found) {
    if (found.isEmpty()) {
      List<String> labels = PemBlock.parse(text).stream().map(PemBlock::label).distinct().toList();
      throw new IllegalArgumentException("none found" + (labels.isEmpty() ? "" : " in " + labels));
    }
    return found;
  }

  /** Returns the error for this file, which ends with the cause's message. */
  public IllegalArgumentException invalid(String expected, Exception cause) {
    return new IllegalArgumentException(
        purpose + ": " + path + " (expected: " + expected + "): " + cause.getMessage(), cause);
  }

  /** Returns only the path, because the contents may be a private key. */
  @Override
  public String toString() {
    return path.toString();
  }
}
