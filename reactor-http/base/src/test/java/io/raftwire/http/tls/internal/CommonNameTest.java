// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import java.security.cert.X509Certificate;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommonNameTest {

  /** A subject's string form lists its names in reverse order (RFC 4514). */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"CN=alice,O=x,CN=root|alice", "CN=root+CN=alice|''", "O=x|''"})
  void theLastCommonNameCounts(String subject, String expected) throws Exception {
    X509Certificate certificate =
        new CertificateBuilder()
            .subject(subject)
            .setIsCertificateAuthority(true)
            .buildSelfSigned()
            .getCertificate();

    assertThat(CommonName.of(certificate)).isEqualTo(expected);
  }
}
