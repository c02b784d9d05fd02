// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.metrics.node.RaftwireMetrics;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class AdminSecretTest {

  private static final String TIMEOUT = "--timeout=" + Lab.PATIENCE.toSeconds();
  private static final String REVOCATION_LIST =
      """
      -----BEGIN X509 CRL-----
      MIGAMDQwBQYDK2VwMA0xCzAJBgNVBAMMAmNhFw0yNzAxMDUxNDI2MjlaFw0yNzAx
      MDYxNDI2MjlaMAUGAytlcANBAFJDovUNedPRwQanpXai+rDgydM3QTYYn117YRhk
      G7uQ0Dzi4UGjkv7e0QPNNquxAUufgT1v6HzS9R2j36WA5Ao=
      -----END X509 CRL-----
      """;

  private final String secure = "https://127.0.0.1:" + Ports.free();
  private final String plain = "http://127.0.0.1:" + Ports.free();

  private Lab lab;
  private Path secret;
  private Path other;

  @BeforeEach
  void createSecrets(@TempDir Path root) throws Exception {
    lab = new Lab(root, false);
    secret = root.resolve("cluster.secret");
    other = root.resolve("other.secret");
    lab.ok("secret", secret);
    lab.ok("secret", other);
  }

  @AfterEach
  void stopMembers() {
    lab.close();
  }

  @Test
  void aSecretIsNeitherPrintedNorReplaced() throws IOException {
    Path file = lab.root.resolve("new.secret");
    String output = lab.ok("secret", file);
    String text = Files.readString(file);

    assertThat(output).contains(file.toString()).doesNotContain(text.strip());
    assertThat(lab.fails(1, "secret", file)).contains(file + " exists");
    assertThat(file).hasContent(text);
    assertThat(lab.fails(1, "status", "--url", secure, "--secret-file", text.strip()))
        .doesNotContain(text.strip());
  }

  @Test
  void aSecretExcludesCertificates() {
    for (String option : List.of("--cacert", "--cert", "--key")) {
      assertThat(lab.fails(1, "status", "--url", secure, "--secret-file", secret, option, other))
          .contains("--secret-file with", option);
    }
  }

  @Test
  void aBadAuthorityIsNamedWithItsCause() throws IOException {
    lab.ok("certificate", "--secret-file", secret, "--host=a", lab.root);
    Path wide = lab.root.resolve("wide.pem");
    Files.writeString(wide, Files.readString(lab.root.resolve("ca.pem")), UTF_16);
    Path revoking = lab.root.resolve("revoking.pem");
    Files.writeString(revoking, Files.readString(lab.root.resolve("ca.pem")) + REVOCATION_LIST);
    Map.of(
            revoking,
            "revocation list",
            wide,
            "UTF-16",
            lab.root.resolve("peer.key"),
            "PRIVATE KEY",
            lab.root.resolve("missing.pem"),
            "readable")
        .forEach(
            (file, cause) ->
                assertThat(lab.fails(1, "status", "--url", secure, "--cacert", file))
                    .hasLineCount(1)
                    .contains(file.toString(), cause));
  }

  @Test
  void anErrorQuotesNoLineOfASecretFile() throws IOException {
    // The lab would take a string with an @ for a member.
    assertThat(lab.fails(2, "status", "--url", secure, Path.of("@" + secret)))
        .doesNotContain(Files.readString(secret).strip());
  }

  @Test
  @Tag("long")
  @EnabledOnOs(OS.LINUX)
  void theSecretMayComeFromAPipe() throws Exception {
    start(1, secure, "1=" + secure, false);
    found(secure);
    Process tool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                AdminTool.class.getName(),
                "status",
                TIMEOUT,
                "--url=" + secure,
                "--secret-file=-")
            .redirectErrorStream(true)
            .start();
    try (OutputStream input = tool.getOutputStream()) {
      Files.copy(secret, input);
    }

    assertThat(tool.getInputStream()).asString(UTF_8).contains("leader");
    assertThat(tool.waitFor()).isZero();
  }

  @Test
  @Tag("long")
  void onlyTheClustersSecretOpensAMember() {
    start(1, secure, "1=" + secure, false);
    found(secure);
    assertThat(watch(secure, "--secret-file=" + secret, output -> output.contains("1 of 1")))
        .contains("leader");

    for (String command : List.of("--check", "--watch")) {
      assertThat(
              List.of(
                  lab.fails(1, "status", command, TIMEOUT, "--url", secure),
                  lab.fails(1, "status", command, TIMEOUT, "--url", secure, "--secret-file", other),
                  lab.fails(1, "status", command, TIMEOUT, "--url", secure.replace("ps:", "p:"))))
          .allSatisfy(error -> assertThat(error).hasLineCount(1).contains("--secret-file"));
    }
  }

  @Test
  @Tag("long")
  void aMemberWithAnotherSecretIsNotCalledDown() {
    String second = "https://127.0.0.1:" + Ports.free();
    String members = "1=" + secure + ",2=" + second;
    start(1, secure, members, false);
    RaftNode<Long, Long, Lab.Sum> odd = start(2, second, members, false);
    found(secure);
    odd.stop().block(Lab.PATIENCE);
    Object[] status = {"status", TIMEOUT, "--url", secure, "--secret-file", secret};
    assertThat(lab.ok(status)).contains("member 2 is down");

    Path right = secret;
    secret = other;
    start(2, second, members, false);

    assertThat(lab.ok(status))
        .contains("member 2 cannot authenticate", "a secret or certificate is wrong or missing")
        .doesNotContain("down");
    watch(secure, "--secret-file=" + right, output -> output.contains("cannot authenticate, has"));
  }

  @Test
  @Tag("long")
  void duringAMoveAnHttpUrlIsDialledOnlyIfTheOperatorGivesOne() {
    String members = "1=" + secure + ",2=" + plain;
    start(1, secure, members, true);
    start(2, plain, members, true);
    found(plain);
    for (String url : List.of(plain, secure)) {
      assertThat(lab.ok("member", "list", "--url", url, "--secret-file", secret))
          .contains(plain, secure);
    }

    watch(plain, "--secret-file=" + secret, output -> output.contains("2 of 2"));
    assertThat(watch(secure, "--secret-file=" + secret, output -> output.contains(plain + " has")))
        .contains("1 of 2", "--url")
        .doesNotContain("2 of 2");
  }

  @Test
  @Tag("long")
  void aForceTakesNoMemberForLostBecauseItsUrlIsNotDialled() {
    RaftNode<Long, Long, Lab.Sum> first = lab.cluster(0, 1, 2, 3).get(0);
    String cluster = "--cluster=" + lab.admin(1).cluster();
    first.stop().block(Lab.PATIENCE);

    assertThat(
            lab.fails(
                1, "force-new-cluster", lab.directory(1), cluster, "-y", "--secret-file", secret))
        .contains("may be running at http://", "--secret-file");
  }

  @Test
  @Tag("long")
  void theEnvironmentSuppliesTheSecretUnlessAnOptionDoes() throws Exception {
    start(1, secure, "1=" + secure, false);
    found(secure);
    String file = "RAFTWIRE_SECRET_FILE";
    String text = "RAFTWIRE_SECRET";

    assertThat(status(Map.of(text, Files.readString(secret)))).contains("leader");
    assertThat(status(Map.of(file, secret.toString(), text, Files.readString(other))))
        .contains("leader");
    assertThat(status(Map.of(file, other.toString()), "--secret-file=" + secret))
        .contains("leader");
    assertThat(status(Map.of(text, "hunter2")))
        .startsWith("error: " + text)
        .doesNotContain("hunter2");
  }

  private RaftNode<Long, Long, Lab.Sum> start(int id, String url, String members, boolean moving) {
    PeerTls tls = PeerTls.fromSecret(secret);
    RaftNode<Long, Long, Lab.Sum> node =
        lab.start(
            lab.node(id, 0)
                .url(url)
                .initialMembers(members)
                .recorder(RaftwireMetrics.of(new SimpleMeterRegistry()))
                .transport(
                    RaftHttpTransport.factory(http -> http.tls(tls).allowUnauthenticated(moving))));
    node.start().block(Lab.PATIENCE);
    return node;
  }

  private void found(String url) {
    lab.ok("init", TIMEOUT, "--url", url, "--secret-file", secret);
    Lab.await(() -> lab.json("status", "--url", url, "--secret-file", secret).hasNonNull("leader"));
  }

  /** Returns the output of "status --watch" once it meets the condition. */
  private static String watch(String url, String option, Predicate<String> condition) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    String[] args = {"status", "--watch", TIMEOUT, "--url", url, option};
    Thread watch = new Thread(() -> AdminTool.run(Reader.nullReader(), writer, writer, args));
    watch.start();
    try {
      Lab.await(() -> condition.test(output.toString()));
      return output.toString();
    } finally {
      watch.interrupt();
    }
  }

  /** Runs "status" in a process with further environment variables, and returns its output. */
  private String status(Map<String, String> variables, String... options) throws IOException {
    ProcessBuilder tool =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            AdminTool.class.getName(),
            "status",
            TIMEOUT,
            "--url=" + secure);
    tool.command().addAll(List.of(options));
    tool.environment().remove("JAVA_TOOL_OPTIONS"); // The JVM would print it.
    tool.environment().putAll(variables);
    return new String(
        tool.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
  }
}
