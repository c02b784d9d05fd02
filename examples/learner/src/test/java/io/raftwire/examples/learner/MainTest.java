// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.raftwire.examples.etcd.server.EtcdReplica;
import io.raftwire.examples.etcd.testing.Ports;
import io.raftwire.raft.node.spi.DirectoryLock;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class MainTest {

  @TempDir Path directory;

  private record Result(int code, String text) {}

  private Result run(String... args) {
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text, true);
    CommandLine command = Main.commandLine(new Main()).setOut(writer).setErr(writer);
    return new Result(Main.run(command, args), text.toString());
  }

  private Result join(String endpoint) {
    return run(
        "--endpoints=" + endpoint,
        "--data-dir=" + directory,
        "--listen-peer-urls=http://127.0.0.1:" + Ports.free());
  }

  @Test
  void helpExplainsPurposeOptionsAndExitCodes() {
    Result help = run("--help");

    assertThat(help.code()).isZero();
    assertThat(help.text())
        .contains("never votes", "--endpoints", "--listen-peer-urls", "Exit codes");
  }

  static Stream<Arguments> wrong() {
    return Stream.of(
        Arguments.of(List.of("--endpoints", "ftp://localhost:2379"), "ftp://localhost:2379"),
        Arguments.of(List.of("--listen-peer-urls", "http://here"), "http://here"),
        Arguments.of(List.of("--count", "0"), "--count: 0 (expected: at least 1)"),
        Arguments.of(List.of("--from-index", "-3"), "--from-index: -3"),
        Arguments.of(List.of("--output", "xml"), "xml"),
        Arguments.of(List.of("--peer-cert-file", "a.pem"), "a.pem (expected: --peer-key-file"),
        Arguments.of(List.of("--listen-peer-urls", "https://127.0.0.1:1"), "--peer-cert-file"),
        Arguments.of(
            List.of("--peer-trusted-ca-file", "ca.pem"),
            "--peer-trusted-ca-file: ca.pem (expected: --peer-cert-file"),
        Arguments.of(List.of("--peer-crl-file", "crl.pem"), "--peer-crl-file: crl.pem (expected"),
        Arguments.of(
            List.of("--peer-cert-allowed-cn", "a,b"),
            "--peer-cert-allowed-cn: a,b (expected: --peer-trusted"),
        Arguments.of(
            List.of("--peer-cert-allowed-hostname", "a.b"),
            "--peer-cert-allowed-hostname: a.b (expected: --peer-trusted"),
        Arguments.of(
            List.of("--initial-advertise-peer-urls", "https://127.0.0.1:1"),
            "--initial-advertise-peer-urls: https://127.0.0.1:1 (expected with https: --peer-cert"),
        Arguments.of(List.of("--endpoints", "http://h:99999"), "\"http://h:99999\" (expected"),
        Arguments.of(
            List.of("--trusted-ca-file", "ca.pem"),
            "--trusted-ca-file: ca.pem (expected: https --endpoints as well)"),
        Arguments.of(
            List.of("--cert-file", "a.pem", "--key-file", "b.pem"),
            "--cert-file: a.pem (expected: https --endpoints as well)"),
        Arguments.of(List.of("--endpoints", ", h:1,, h:99999,"), "\"http://h:99999\" (expected"),
        Arguments.of(List.of("--endpoints", ","), "--endpoints: none"),
        Arguments.of(List.of("--data-dir", ""), "--data-dir: \"\" (expected"),
        Arguments.of(List.of("--data-dir", " volume"), "no white space"),
        Arguments.of(List.of("--user", ":x"), "nothing before its \":\""),
        Arguments.of(List.of("--user", "root"), "NAME:PASSWORD"));
  }

  @ParameterizedTest
  @MethodSource("wrong")
  void wrongOptionsAreNamed(List<String> options, String expected) {
    List<String> args = new ArrayList<>();
    if (!options.get(0).equals("--data-dir")) {
      args.addAll(List.of("--data-dir", directory.toString()));
    }
    if (!options.get(0).equals("--endpoints")) {
      args.addAll(List.of("--endpoints", "http://127.0.0.1:1"));
    }
    args.addAll(options);
    Result result = run(args.toArray(String[]::new));

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.text()).contains(expected);
  }

  @Test
  void unreachableEndpointsAreNamed() {
    Result result = join("http://127.0.0.1:1");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.text()).contains("http://127.0.0.1:1", "expected: an etcd client URL");
  }

  @Test
  void endpointsNeedNoScheme() {
    Result result = join("127.0.0.1:1");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.text()).contains("http://127.0.0.1:1", "expected: an etcd client URL");
  }

  @Test
  void aRevocationListIsNotIgnoredForTheEndpoints() throws Exception {
    X509Bundle ca =
        new CertificateBuilder().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    ContentSigner signer =
        new JcaContentSignerBuilder("SHA256withECDSA").build(ca.getKeyPair().getPrivate());
    byte[] list =
        new JcaX509v2CRLBuilder(ca.getCertificate(), new Date()).build(signer).getEncoded();
    Path file = Files.write(directory.resolve("ca.der"), ca.getCertificate().getEncoded());
    Files.write(file, list, StandardOpenOption.APPEND);

    Result result =
        run(
            "--endpoints=https://127.0.0.1:1",
            "--data-dir=" + directory,
            "--trusted-ca-file=" + file);

    assertThat(result.text()).contains(file + " (expected: no revocation list");
  }

  @Test
  void itJoinsOnlyIfItCanListen() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      Result result =
          run("--endpoints=127.0.0.1:1", "--data-dir=" + directory, "--listen-peer-urls=" + url);

      assertThat(result.code()).isEqualTo(1);
      assertThat(result.text()).contains("listen peer URL: " + url + " (expected: a free address");
    }
  }

  @Test
  @Tag("long")
  void signalStopsItImmediatelyWhileTheClusterIsUnresponsive() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Process learner =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-cp",
                  System.getProperty("java.class.path"),
                  Main.class.getName(),
                  "--endpoints=127.0.0.1:" + silent.getLocalPort(),
                  "--listen-peer-urls=http://127.0.0.1:" + Ports.free(),
                  "--data-dir=" + directory)
              .redirectErrorStream(true)
              .redirectOutput(directory.resolve("output").toFile())
              .start();
      silent.setSoTimeout(60_000);
      try (Socket connection = silent.accept()) {
        learner.destroy();
        assertThat(learner.waitFor(10, TimeUnit.SECONDS))
            .as("exited, calling %s", connection)
            .isTrue();
      }
    }
  }

  @Test
  void passwordInAFileMayContainSpaces() throws Exception {
    Path file = directory.resolve("options");
    Files.writeString(file, "--user root:open = \"sesame\"\n\n--count=3\n");

    assertThat(expand("--leave", "@" + file, "@nowhere"))
        .containsExactly("--leave", "--user=root:open = \"sesame\"", "--count=3", "@nowhere");
  }

  @Test
  void aValueInAFileIsTakenLiterally() throws Exception {
    Path file = directory.resolve("options");
    Files.writeString(file, "--user root:a #b\r\n \r\n  --data-dir=C:\\new\r\n");

    assertThat(expand("@" + file)).containsExactly("--user=root:a #b", "--data-dir=C:\\new");
  }

  @Test
  void aFileMayHaveAByteOrderMarkAndComments() throws Exception {
    Path file = directory.resolve("options");
    Files.writeString(file, "\uFEFF--user root:secret\n # --user root:former\n");

    assertThat(expand("@" + file)).containsExactly("--user=root:secret");
  }

  private static String[] expand(String... arguments) {
    return OptionFiles.expand(Main.commandLine(new Main()).getCommandSpec(), arguments);
  }

  @ParameterizedTest
  @ValueSource(strings = {"\t", "   ", "\u00A0", " = ", "\n", " \r\n  "})
  void anyWhiteSpaceMayFollowAName(String space) throws Exception {
    Path file = directory.resolve("options");
    Files.writeString(file, "--leave \n--user" + space + "root:a --b\n");

    assertThat(expand("@" + file)).containsExactly("--leave", "--user=root:a --b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--usr root:sesame",
        "user=root:sesame",
        "-uroot:sesame",
        "--user:root:sesame",
        "root:sesame",
        "\"--user root:sesame\"",
        "\u2013user root:sesame",
        "--count 3 --user root:sesame",
        "--leave --user=root:sesame",
        "--leave root:sesame",
        "--count 3 \u2013user root:sesame",
        "--count 3 -uroot:sesame",
        "--name a --usr root:sesame"
      })
  void noErrorQuotesALineOfAFile(String line) throws Exception {
    Path file = directory.resolve("options");
    Files.writeString(file, "--endpoints 127.0.0.1:1\n" + line + "\n");

    Result result = run("--data-dir=" + directory, "@" + file);

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.text()).contains(file + ", line 2").doesNotContain("sesame");
  }

  @Test
  void optionsThatCannotBeReadAreNamed() {
    Result result = run("@" + directory);

    assertThat(result.code()).isEqualTo(2);
    assertThat(result.text()).contains("@" + directory + " (expected: a readable file");
  }

  @Test
  void aSecondLearnerOfADirectoryDoesNothing() throws IOException {
    try (DirectoryLock first = EtcdReplica.lock(directory)) {
      assertThat(first).isNotNull();
      Result result = run("--endpoints=http://127.0.0.1:1", "--data-dir=" + directory);
      assertThat(result.code()).isEqualTo(1);
      assertThat(result.text()).contains("expected: one that no other member is using");
    }
  }

  @Test
  void onlyAMemberCanLeave() throws Exception {
    Files.createDirectories(directory);
    Result result =
        run("--endpoints", "http://127.0.0.1:1", "--data-dir", directory.toString(), "--leave");

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.text()).contains("expected: that of a learner that has joined");
  }
}
