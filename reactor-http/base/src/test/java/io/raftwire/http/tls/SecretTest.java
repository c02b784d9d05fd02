// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.tls;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class SecretTest {

  // OpenSSL has derived the other two from the secret. All releases must do the same.
  private static final String SECRET = "DolOqY4Qa/BLRo92PEjQCI1ASjVGAhhe37aRYJxL1DE=";
  private static final String FINGERPRINT = "734e3440";
  private static final String PUBLIC_KEY =
      "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE5FnQLxMtNA/QN6xIUhxwtntgC5pB"
          + "CJ5rmvZhcactS+UnnHxSRIIpn6VVxhIGuGdROhc6AK0ZpWry5N8PIU2y7g==";

  private static final String OTHER = random(new Random(1));

  @TempDir private Path directory;

  @Test
  void theDerivationIsFrozen() throws Exception {
    X509Certificate authority = certificate(export(SECRET).resolve("ca.pem"));

    assertThat(authority.getPublicKey().getEncoded()).asBase64Encoded().isEqualTo(PUBLIC_KEY);
    assertThat(authority.getSubjectX500Principal())
        .hasToString("CN=Raftwire secret " + FINGERPRINT);
  }

  @Test
  @Tag("interop")
  void openSslDerivesTheSameKeyAndAcceptsTheChain() throws Exception {
    BigInteger order =
        new BigInteger("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", 16);
    Random random = new Random(2);
    for (int i = 0; i < 12; i++) {
      String secret = random(random);
      Path pem = export(secret);
      String key = HexFormat.of().formatHex(Base64.getDecoder().decode(secret));
      String kdf =
          "kdf -keylen 48 -kdfopt digest:SHA256 -kdfopt 'info:raftwire peer ca p256 v1'"
              + " -kdfopt hexkey:%s HKDF";
      BigInteger bits = new BigInteger(openssl(pem, kdf.formatted(key)).replace(":", ""), 16);
      BigInteger scalar = bits.mod(order.subtract(BigInteger.ONE)).add(BigInteger.ONE);
      String sec1 = "30310201010420%064xa00a06082a8648ce3d030107".formatted(scalar);
      Files.write(pem.resolve("ca.der"), HexFormat.of().parseHex(sec1));

      assertThat(openssl(pem, "x509 -noout -pubkey -in ca.pem"))
          .isEqualTo(openssl(pem, "pkey -inform der -in ca.der -pubout"));
      assertThat(
              openssl(
                  pem, "verify -x509_strict -verify_hostname a.example -CAfile ca.pem peer.pem"))
          .isEqualTo("peer.pem: OK");
    }
  }

  @Test
  void holdersOfASecretAcceptEachOtherWithTls13() throws Exception {
    Handshake.assertMutuallyAccepted(tls(SECRET), tls(SECRET));

    assertThat(Handshake.between(tls(SECRET), tls(SECRET)).version()).isEqualTo("TLSv1.3");
    Handshake.between(PeerTls.fromSecretText(OTHER + "," + SECRET), tls(SECRET + OTHER)).succeeds();
  }

  @Test
  void noClockMakesACertificateInvalid() throws Exception {
    Path pem = export(SECRET);

    for (String name : List.of("ca.pem", "peer.pem")) {
      X509Certificate certificate = certificate(pem.resolve(name));
      assertThat(certificate.getNotBefore().toInstant()).isEqualTo(Instant.EPOCH);
      assertThat(certificate.getNotAfter().toInstant()).isEqualTo("9999-12-31T23:59:59Z");
    }
    assertThat(tls(SECRET).expiry()).isEmpty();
  }

  @Test
  void theCertificatesOfTheLastReleaseAreAccepted() throws Exception {
    Path pem = export(SECRET);
    // They have no key identifiers.
    for (String name : List.of("ca.pem", "peer.pem", "peer.key")) {
      try (InputStream in = getClass().getResourceAsStream("/secret-0.2.0/" + name)) {
        Files.write(pem.resolve(name), in.readAllBytes());
      }
    }
    Handshake.assertMutuallyAccepted(fromPem(pem), tls(SECRET));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aReloadKeepsWhatAPipeHasGiven() throws Exception {
    Path pem = export(SECRET);
    PeerTls secret = PeerTls.fromSecret(pipe(file(SECRET)), "127.0.0.1");
    Path both =
        pipe(
            file(
                Files.readString(pem.resolve("peer.pem"))
                    + Files.readString(pem.resolve("peer.key"))));
    PeerTls files = PeerTls.fromPem(both, both).trustedCa(pem.resolve("ca.pem")).build();

    assertThat(secret.reload()).isFalse();
    assertThat(files.reload()).isFalse();
    Files.writeString(pem.resolve("ca.pem"), "\n", StandardOpenOption.APPEND);
    assertThat(files.reload()).isTrue();
    Handshake.assertMutuallyAccepted(files, secret);
  }

  private static Path pipe(Path content) throws Exception {
    String pipe = content + ".pipe";
    assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
    new ProcessBuilder("cp", content.toString(), pipe).start();
    return Path.of(pipe);
  }

  @Test
  void eachSideRefusesAnotherSecret() throws Exception {
    assertThat(Handshake.between(tls(OTHER), tls(SECRET)).clientRefusal())
        .startsWith("the peer has another secret, " + FINGERPRINT);
    assertThat(Handshake.between(tls(OTHER + "\n" + SECRET), tls(SECRET)).refusal())
        .endsWith("(expected: the secret " + FINGERPRINT + ")");
  }

  @Test
  void exportedFilesAreAPeerButCannotIssueCertificates() throws Exception {
    Path pem = export(SECRET);
    Handshake.assertMutuallyAccepted(fromPem(pem), tls(SECRET));

    X509Certificate peer = certificate(pem.resolve("peer.pem"));
    String text = Files.readString(pem.resolve("peer.key")).replaceAll("-----.*-----", "");
    var spec = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text));
    var keys = new KeyPair(peer.getPublicKey(), KeyFactory.getInstance("EC").generatePrivate(spec));
    X509Bundle issued =
        new CertificateBuilder()
            .subject("CN=other")
            .ecp256()
            .buildIssuedBy(
                X509Bundle.fromCertificatePath(
                    new X509Certificate[] {peer}, certificate(pem.resolve("ca.pem")), keys));
    Files.writeString(pem.resolve("peer.pem"), issued.getCertificatePathPEM());
    Files.writeString(pem.resolve("peer.key"), issued.getPrivateKeyPEM());

    assertThat(Handshake.between(fromPem(pem), tls(SECRET)).refusal()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "%s\r\n", "\uFEFF%s\r\n", "\n  %s \t\n\n", "%s\\r\\n"})
  void theFormOfTheFileChangesNothing(String form) throws Exception {
    assertThat(tls(form.formatted(SECRET)).toString()).endsWith("[" + FINGERPRINT + "]");
    assertThat(tls(form.formatted(OTHER) + form.formatted(SECRET)).toString())
        .endsWith(", " + FINGERPRINT + "]");
  }

  static Stream<String> weakSecrets() {
    byte[] counting = new byte[32];
    for (int i = 0; i < counting.length; i++) {
      counting[i] = (byte) (120 + i);
    }
    return Stream.concat(
        Stream.of(
            "changeme",
            "ThisIsTheVerySecretPasswordOfOurRaftCluster=",
            SECRET.substring(1),
            "\"" + SECRET + "\"",
            SECRET + "\nchangeme"),
        Stream.of(
                new byte[32],
                counting,
                "correct horse battery staple 123".getBytes(UTF_8),
                "größtes geheimnis der welt 123".getBytes(UTF_8),
                HexFormat.of().parseHex("deadbeef".repeat(8)),
                HexFormat.of().parseHex("8f1c2ab7904de6533c7781f0a9be0d42"),
                SECRET.getBytes(UTF_8))
            .map(Base64.getEncoder()::encodeToString));
  }

  @ParameterizedTest
  @MethodSource("weakSecrets")
  void aWeakSecretIsRefusedAndNotQuoted(String secret) throws Exception {
    Path file = file(secret);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerTls.fromSecret(file))
        .withMessageContainingAll(file.toString(), "openssl rand -base64 32")
        .withMessageNotContaining(secret.substring(2, 8))
        .withNoCause();
    assertThatIllegalArgumentException().isThrownBy(() -> PeerTls.fromSecretText(secret));
  }

  @Test
  void anUnusableFileIsRefusedWithItsCause() throws Exception {
    assertRefused(file("\n"), "it is empty");
    assertRefused(Files.writeString(file(""), SECRET, UTF_16), "UTF-16");
    assertRefused(file((SECRET + "\n").repeat(100)), "more than 4096");
    assertRefused(directory.resolve("missing"), "missing");
    assertRefused(directory, "a readable file");
  }

  @Test
  void aSecretInThePlaceOfItsPathIsNotQuoted() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerTls.fromSecret(Path.of(SECRET)))
        .withMessage("secret file: its name looks like a secret (expected: the path of a file)")
        .withNoCause();
  }

  @Test
  void aFailedReloadKeepsTheSecret() throws Exception {
    Path file = file(SECRET);
    PeerTls tls = PeerTls.fromSecret(file, "127.0.0.1");
    assertThat(tls.reload()).isFalse();

    Files.writeString(file, "");

    assertThatIllegalArgumentException().isThrownBy(tls::reload);
    Handshake.assertMutuallyAccepted(tls, tls(SECRET));
  }

  @Test
  void noToolOverwritesAFile() throws Exception {
    Path file = file(SECRET);
    Path pem = export(SECRET);
    Files.delete(pem.resolve("ca.pem"));

    assertThatThrownBy(() -> SecretFile.create(file))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThatThrownBy(() -> SecretFile.export(file, List.of(), pem))
        .isInstanceOf(FileAlreadyExistsException.class);
    assertThat(file).hasContent(SECRET);
    assertThat(pem.resolve("ca.pem")).doesNotExist();
  }

  @Test
  void onlyTheOwnerCanReadANewSecretOrKey() throws Exception {
    assumeTrue(
        directory.getFileSystem().supportedFileAttributeViews().contains("posix"), "needs POSIX");
    Path file = directory.resolve("new");
    SecretFile.create(file);

    for (Path secret : List.of(file, export(Files.readString(file)).resolve("peer.key"))) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(secret)))
          .isEqualTo("rw-------");
    }
  }

  private static void assertRefused(Path file, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> PeerTls.fromSecret(file))
        .withMessageContainingAll(file.toString(), cause);
  }

  private static String random(Random random) {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    return Base64.getEncoder().encodeToString(secret);
  }

  private Path file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(directory, "secret", ""), text);
  }

  // Unlike a transport, a Handshake verifies the host, with Netty 4.2.
  private PeerTls tls(String text) throws IOException {
    return PeerTls.fromSecret(file(text), "127.0.0.1");
  }

  private Path export(String text) throws IOException {
    Path pem = Files.createTempDirectory(directory, "pem");
    SecretFile.export(file(text), List.of("a.example", "127.0.0.1", "::1"), pem);
    return pem;
  }

  private static PeerTls fromPem(Path pem) {
    return PeerTls.fromPem(pem.resolve("peer.pem"), pem.resolve("peer.key"))
        .trustedCa(pem.resolve("ca.pem"))
        .build();
  }

  private static X509Certificate certificate(Path file) throws Exception {
    try (InputStream in = Files.newInputStream(file)) {
      return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
    }
  }

  private static String openssl(Path directory, String arguments) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", "openssl " + arguments)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
