// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.Programs;
import io.raftwire.examples.etcd.RealMember;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests signed tokens. */
class JwtTokensTest {

  private static final ByteString ANN = ByteString.copyFromUtf8("ann");
  private static final Duration TTL = Duration.ofMinutes(5);

  @TempDir private Path directory;
  private Instant now;

  @BeforeEach
  void start() {
    now = Instant.parse("2026-01-01T00:00:00Z");
  }

  @ParameterizedTest
  @CsvSource({"RS256,RSA", "PS512,RSA", "ES256,EC", "EdDSA,Ed25519"})
  @Tag("long")
  void aTokenIsValidOnEveryMemberWithThePublicKey(String method, String algorithm)
      throws Exception {
    KeyPair pair = generator(algorithm).generateKeyPair();
    Path publicKey = pem("PUBLIC KEY", pair.getPublic().getEncoded());
    Path privateKey = pem("PRIVATE KEY", pair.getPrivate().getEncoded());
    String token = tokens(method, publicKey, privateKey).assign(ANN, "", 3, 7);
    Tokens other = tokens(method, publicKey, null);
    assertThat(tokens(method, null, privateKey).caller(token, 9)).isEqualTo(new Caller(ANN, 7));
    assertThat(other.caller(token + "!", 9)).isNull();
    assertThat(other.index(token)).isZero();
    assertThat(other.caller(token, 9)).isEqualTo(new Caller(ANN, 7));
    now = now.plus(TTL);
    assertThat(other.caller(token, 9)).isNull();
    assertThatThrownBy(() -> other.assign(ANN, "", 3, 7)).hasMessage(EtcdError.VERIFY_ONLY.text());
  }

  @Tag("interop")
  @ParameterizedTest
  @CsvSource({"RS384,RSA,1024", "PS256,RSA,2048", "ES512,EC,521", "EdDSA,Ed25519,255", "HS384,,0"})
  void tokensAreExchangeableWithEtcd(String method, @Nullable String algorithm, int bits)
      throws Exception {
    Path key = Files.writeString(directory.resolve("secret"), "short\n");
    if (algorithm != null) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      generator.initialize(bits);
      key = pem("PRIVATE KEY", generator.generateKeyPair().getPrivate().getEncoded());
    }
    now = Instant.now();
    Tokens ours = tokens(method, null, key);
    ByteString root = ByteString.copyFromUtf8("root");
    Map<String, String> login = Map.of("name", "root", "password", "p");
    try (RealMember real =
        new RealMember(
            Programs.etcd("3.7"),
            directory,
            "http://127.0.0.1:" + Ports.free(),
            "",
            "--heartbeat-interval=10",
            "--election-timeout=100",
            "--auth-token=jwt,sign-method=" + method + ",priv-key=" + key)) {
      real.post("/v3/auth/user/add", login);
      real.post("/v3/auth/user/grant", Map.of("user", "root", "role", "root"));
      real.post("/v3/auth/enable", Map.of());
      String theirs = real.post("/v3/auth/authenticate", login).path("token").asString();

      assertThat(ours.caller(theirs, 9)).isEqualTo(new Caller(root, 3));
      real.post("/v3/kv/put", Map.of("key", "aw=="), ours.assign(root, "", 1, 3));
    }
  }

  static Stream<String> madeByGo() throws IOException {
    try (InputStream lines = JwtTokensTest.class.getResourceAsStream("jwt.txt")) {
      return new String(lines.readAllBytes(), UTF_8).lines().filter(line -> !line.startsWith("#"));
    }
  }

  @ParameterizedTest
  @MethodSource("madeByGo")
  void tokensSignedByGoAreValid(String line) throws IOException {
    String[] parts = line.split(" ", -1);
    boolean secret = parts[0].startsWith("HS");
    Path key =
        secret
            ? Files.writeString(directory.resolve("secret"), parts[1])
            : pem("PUBLIC KEY", Base64.getDecoder().decode(parts[1]));
    Tokens tokens = tokens(parts[0], secret ? null : key, secret ? key : null);
    String claims = "{\"revision\":7,\"username\":\"ann\"}";
    String signature = "." + parts[2];
    assertThat(tokens.caller(token(parts[0], claims) + signature, 9)).isEqualTo(new Caller(ANN, 7));
    assertThat(tokens.caller(token(parts[0], claims.replace('7', '8')) + signature, 9)).isNull();
    assertThat(tokens.caller(token("none", claims) + signature, 9)).isNull();
    assertThat(tokens.caller(token(parts[0], claims) + ".", 9)).isNull();
    assertThat(tokens.caller(token(parts[0], claims), 9)).isNull();
  }

  @Test
  void rejectsMissingOrMismatchedKeys() throws Exception {
    KeyPairGenerator keys = generator("EC");
    Path publicKey = pem("PUBLIC KEY", keys.generateKeyPair().getPublic().getEncoded());
    Path other = pem("PRIVATE KEY", keys.generateKeyPair().getPrivate().getEncoded());
    refused("ES256", null, null, "pub-key=, priv-key= (expected: at least one file");
    refused("ES384", publicKey, null, "pub-key=" + publicKey + ": EC key of another type or curve");
    refused("ES256", publicKey, other, "priv-key: " + other + " (expected: ");
    refused("RS256", publicKey, null, "pub-key=" + publicKey + ": EC key of another type or curve");
    refused("HS256", null, null, "priv-key=null (expected: a file with a secret)");
    refused("none", publicKey, null, "sign-method=none (expected: ");
  }

  @Test
  void rejectsAKeyThatIsTooShortToSign() throws Exception {
    KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
    keys.initialize(1024);
    Path key = pem("PRIVATE KEY", keys.generateKeyPair().getPrivate().getEncoded());

    refused("PS512", null, key, "priv-key=" + key);
    assertThat(tokens("PS256", null, key).assign(ANN, "", 1, 1)).isNotEmpty();
  }

  private static KeyPairGenerator generator(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("EC")) {
      generator.initialize(256); // The default curve depends on the JDK.
    } else if (algorithm.equals("RSA")) {
      generator.initialize(2048); // Larger keys take many seconds.
    }
    return generator;
  }

  private static void refused(
      String method, @Nullable Path publicKey, @Nullable Path privateKey, String why) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JwtKeys.read(method, publicKey, privateKey))
        .withMessageStartingWith(why);
  }

  private Tokens tokens(String method, @Nullable Path publicKey, @Nullable Path privateKey) {
    return new JwtTokens(JwtKeys.read(method, publicKey, privateKey), TTL, () -> now);
  }

  private static String token(String method, String claims) {
    return base64("{\"alg\":\"" + method + "\",\"typ\":\"JWT\"}") + "." + base64(claims);
  }

  private static String base64(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(UTF_8));
  }

  private Path pem(String label, byte[] der) throws IOException {
    String text = Base64.getMimeEncoder().encodeToString(der);
    return Files.writeString(
        directory.resolve(label.replace(' ', '-')),
        "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
  }
}
