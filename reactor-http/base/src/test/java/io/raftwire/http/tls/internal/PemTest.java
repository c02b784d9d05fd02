// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class PemTest {

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(names = {"ecp256", "ecp384", "rsa2048", "ed25519"})
  @Tag("long")
  void readsPkcs8Keys(CertificateBuilder.Algorithm algorithm) throws Exception {
    X509Bundle bundle = issue(algorithm);
    Path file = Files.writeString(directory.resolve("key.pem"), bundle.getPrivateKeyPEM());
    assertThat(Pem.privateKey(PemFile.read("key", file), null).getEncoded())
        .isEqualTo(bundle.getKeyPair().getPrivate().getEncoded());
  }

  @Test
  @Tag("long")
  void readsPublicKeysInEveryFormat() throws Exception {
    X509Bundle bundle = issue(CertificateBuilder.Algorithm.rsa2048);
    byte[] info = bundle.getKeyPair().getPublic().getEncoded();
    byte[] pkcs1 = SubjectPublicKeyInfo.getInstance(info).getPublicKeyData().getBytes();
    for (String text :
        List.of(
            block("PUBLIC KEY", info),
            block("RSA PUBLIC KEY", pkcs1),
            block("PUBLIC KEY", pkcs1),
            block("RSA PUBLIC KEY", info),
            bundle.getCertificatePEM())) {
      Path file = Files.writeString(directory.resolve("public.pem"), text);
      assertThat(Pem.publicKey(PemFile.read("pub-key", file)).getEncoded()).isEqualTo(info);
    }
  }

  @Test
  void theErrorNamesATruncatedPublicKeyFile() throws Exception {
    Path file =
        Files.writeString(directory.resolve("public.pem"), "-----BEGIN PUBLIC KEY-----\nMF");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Pem.publicKey(PemFile.read("pub-key", file)))
        .withMessage(
            "pub-key: %s (expected: a public key, RSA, EC or EdDSA): unterminated PEM block", file);
  }

  private static X509Bundle issue(CertificateBuilder.Algorithm algorithm) throws Exception {
    return new CertificateBuilder()
        .subject("CN=test")
        .algorithm(algorithm)
        .setIsCertificateAuthority(true)
        .buildSelfSigned();
  }

  private static String block(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
  }
}
