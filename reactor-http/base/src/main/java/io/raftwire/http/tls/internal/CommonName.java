// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import java.security.cert.X509Certificate;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Reads the common name of a certificate's subject as etcd does (Go's crypto/x509/pkix). */
final class CommonName {

  private CommonName() {}

  /** Returns the last common name of the subject, or an empty string if it has none. */
  static String of(X509Certificate certificate) {
    String name = "";
    try {
      // LdapName lists the RDNs in the certificate's order.
      for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
        Attribute names = part.toAttributes().get("CN");
        if (names != null) {
          // Rdn loses the order of several values, so they name no user.
          name = names.size() == 1 && names.get() instanceof String text ? text : "";
        }
      }
      return name;
    } catch (NamingException e) {
      return "";
    }
  }
}
