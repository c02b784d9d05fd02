// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a file: PEM blocks (RFC 7468), optionally surrounded by other text. Every error
 * is an {@link IllegalArgumentException} that names the file.
 *
 * @param purpose describes the file in error messages
 * @param text the contents, one character per byte
 */
record PemFile(String purpose, Path path, String text) {

  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  static PemFile read(String purpose, Path path) {
    try {
      return new PemFile(purpose, path, Files.readString(path, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new IllegalArgumentException(purpose + ": " + path + " (expected: a readable file)", e);
    }
  }

  /** Parses all certificates. The file must contain at least one. */
  X509Certificate[] certificates() {
    try {
      InputStream der = new ByteArrayInputStream(blocks("(X509 )?CERTIFICATE"));
      return notEmpty(CertificateFactory.getInstance("X.509").generateCertificates(der))
          .toArray(new X509Certificate[0]);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw invalid("a PEM file with certificates", e);
    }
  }

  /**
   * Parses all certificate revocation lists (CRLs), in PEM or DER. The file must contain at least
   * one.
   *
   * @param authorities the trusted CAs; a CRL that names one as its issuer must be signed by it
   */
  X509CRL[] revocationLists(X509Certificate[] authorities) {
    try {
      byte[] pem = blocks("X509 CRL");
      byte[] der = pem.length > 0 ? pem : text.getBytes(StandardCharsets.ISO_8859_1);
      InputStream in = new ByteArrayInputStream(der);
      X509CRL[] lists =
          notEmpty(CertificateFactory.getInstance("X.509").generateCRLs(in))
              .toArray(new X509CRL[0]);
      for (X509CRL list : lists) {
        verify(list, authorities);
      }
      return lists;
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

  /**
   * Returns the concatenated DER contents of all blocks with a matching label.
   *
   * @param label a regular expression
   */
  byte[] blocks(String label) {
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      if (block.group(1).matches(label)) {
        der.writeBytes(Base64.getMimeDecoder().decode(block.group(2)));
      }
    }
    // Detects a partially written file.
    if (BLOCK.matcher(text).replaceAll("").contains("-----BEGIN")) {
      throw new IllegalArgumentException("unterminated PEM block");
    }
    return der.toByteArray();
  }

  private static <T> Collection<T> notEmpty(Collection<T> found) {
    if (found.isEmpty()) {
      throw new IllegalArgumentException("none found");
    }
    return found;
  }

  IllegalArgumentException invalid(String expected, Exception cause) {
    return new IllegalArgumentException(
        purpose + ": " + path + " (expected: " + expected + "): " + cause.getMessage(), cause);
  }

  /** Returns only the path, because the contents may be a private key. */
  @Override
  public String toString() {
    return path.toString();
  }
}
