// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftwire.examples.etcd.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

@Timeout(180)
class TokenTest {

  private final String token = newToken();

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "server.address, 0.0.0.0, server.address",
    "server.address, ::, server.address",
    "server.address, 192.0.2.1, server.address",
    "server.address, '', server.address",
    "management.server.port, 9000, management.server.address"
  })
  void anAddressThatOthersReachNeedsAToken(String property, String value, String named) {
    assertThatThrownBy(() -> new TokenFilter(environment(property, value)))
        .hasMessageContainingAll("without authentication", named);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "\n",
        "changeme",
        "0000000000000000000000000000000000000000000000000000000000000000",
        "q0Zl3n8vXo1Jc9yT5wKpR2uHd7sBfA4mGe6iLxN+/VE="
      })
  void aWeakOrEmptyTokenIsRefused(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("token"), text);

    assertThatThrownBy(() -> new TokenFilter(environment("ledger.token-file", file.toString())))
        .hasMessageContainingAll("ledger.token-file", "64 random hexadecimal digits");
  }

  @Test
  void aTokenInPlaceOfItsFileIsNotShown() {
    assertThatThrownBy(() -> new TokenFilter(environment("ledger.token-file", token)))
        .hasMessageContaining("not a readable file")
        .hasMessageNotContaining(token)
        .hasNoCause();
  }

  @Test
  void anInvalidUpdateKeepsTheFormerTokens() throws IOException {
    Path file = Files.writeString(directory.resolve("token"), "\uFEFF" + token + " \r\n");
    TokenFile tokens = new TokenFile("ledger.token-file", file.toString());

    Files.writeString(file, "");
    tokens.reload();

    assertThat(tokens.accepts(token)).isTrue();
    assertThat(tokens.accepts("")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("long")
  void onlyTheProbesAreOpenAndTokensRotate(boolean managementPort) throws Exception {
    String scraper = newToken();
    Path file = Files.writeString(directory.resolve("api.token"), token + "\n");
    TestMember member = new TestMember(1, directory);
    int actuatorPort = managementPort ? Ports.free() : member.port;
    member.configure(
        member.peerUrl,
        "--management.server.port=" + actuatorPort,
        "--ledger.token-file=" + file,
        "--ledger.metrics-token-file=" + Files.writeString(directory.resolve("metrics"), scraper));
    String accounts = "http://127.0.0.1:" + member.port + "/accounts";
    String actuator = "http://127.0.0.1:" + actuatorPort + "/actuator";
    try {
      member.start();
      member.found();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> status(member, actuator + "/health/readiness", "") == 200);
      assertThat(member.send(request(actuator + "/health/liveness", "")).body())
          .isEqualTo("{\"status\":\"UP\"}");

      for (String url :
          List.of(
              accounts,
              accounts.replace("accounts", "events"),
              accounts + ";/actuator/health/liveness",
              accounts + "?/actuator/health/liveness",
              actuator,
              actuator + "/health",
              actuator + "/raftwire",
              actuator + "/raftwiredashboard/recent.json",
              actuator + "/health/liveness/../../../accounts",
              actuator + "/health/liveness/%2e%2e/%2e%2e/raftwire",
              actuator + "/health/liveness;/../../raftwire",
              actuator + "/prometheus/../raftwire")) {
        for (String wrong : List.of("", "Bearer", "Basic !", "Bearer " + scraper, token)) {
          assertThat(member.send(request(url, wrong)))
              .as("%s with '%s'", url, wrong)
              .isEqualTo(new TestMember.Response(401, ""));
        }
      }
      assertThat(member.open("mallory").status()).isEqualTo(401);
      assertThat(member.transfer("k", "bank", "mallory", 1).status()).isEqualTo(401);
      assertThat(status(member, actuator + "/prometheus", "")).isEqualTo(401);

      assertThat(status(member, actuator + "/prometheus", "Bearer " + scraper)).isEqualTo(200);
      var open = request(accounts + "/alice", "bearer " + token).PUT(BodyPublishers.noBody());
      assertThat(member.send(open).status()).isEqualTo(200);
      String basic = "Basic " + Base64.getEncoder().encodeToString((":" + token).getBytes(UTF_8));
      assertThat(status(member, actuator + "/raftwiredashboard/", basic)).isEqualTo(200);

      String next = newToken();
      Files.writeString(file, newToken() + "\n" + next + "\n");
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> status(member, accounts, "Bearer " + next) == 200);
      assertThat(status(member, accounts, "Bearer " + token)).isEqualTo(401);
    } finally {
      member.stop();
    }
  }

  private static int status(TestMember member, String url, String authorization) throws Exception {
    return member.send(request(url, authorization)).status();
  }

  private static HttpRequest.Builder request(String url, String authorization) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    return authorization.isEmpty() ? request : request.header("Authorization", authorization);
  }

  private static Environment environment(String property, String value) {
    StandardEnvironment environment = new StandardEnvironment();
    var sources = environment.getPropertySources();
    sources.addFirst(new MapPropertySource("defaults", Map.of("server.address", "127.0.0.1")));
    sources.addFirst(new MapPropertySource("test", Map.of(property, value)));
    return environment;
  }

  private static String newToken() {
    byte[] bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
