// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that invalid flags are reported in one line. Other tests cover a successful start. */
class MainTest {

  @TempDir Path directory;

  @Test
  void shortVersionFlagFromTheHelpIsAccepted() {
    FlagSet flags = new FlagSet(new ClusterCommand());
    flags.parse(List.of("-V"));
    assertThat(flags.isTrue("version")).isTrue();
  }

  @Test
  void errorNamesInvalidFlag() {
    assertThat(errors(Map.of(), "--initial-cluster-state=old"))
        .isEqualToNormalizingNewlines(
            "raftwire-etcd: --initial-cluster-state old (expected: new or existing)\n");
    assertThat(errors(Map.of(), "--initial-cluster", "m1"))
        .contains("--initial-cluster: \"m1\" (expected: name=http://host:port)");
    assertThat(errors(Map.of(), "--auto-compaction-retention", "1x"))
        .contains("--auto-compaction-retention 1x (expected: a time, such as 5m or 1h30m)");
    assertThat(errors(Map.of(), "--auto-compaction-retention", "9000000000h"))
        .contains("--auto-compaction-retention 9000000000h (expected: a time,");
    assertThat(
            errors(Map.of(), "--feature-gates=PriorityRequest=true", "--grpc-keepalive-timeout=1"))
        .contains("--grpc-keepalive-timeout 1 (expected: a time,");
    assertThat(errors(Map.of(), "--cert-file=a.pem", "--listen-client-urls=https://127.0.0.1:0"))
        .contains("--cert-file a.pem, --key-file null");
    assertThat(errors(Map.of(), "--peer-cert-allowed-cn=m1", "--peer-cert-file=a.pem"))
        .contains("--peer-cert-allowed-cn: m1 (expected: --peer-trusted-ca-file as well)");
    assertThat(errors(Map.of(), "--discovery-srv=somewhere"))
        .contains("--discovery-srv is not supported (expected: --initial-cluster with");
    assertThat(errors(Map.of(), "--heartbeat-interval=0"))
        .contains("heartbeat interval 0 ms, election timeout 1000 ms (expected: at least 5");
    assertThat(errors(Map.of(), "--tls-min-version=TLS1.1"))
        .contains("--tls-min-version TLS1.1 (expected: TLS1.2 or TLS1.3)");
    assertThat(errors(Map.of(), "--log-level=loud")).contains("--log-level loud (expected: debug,");
    assertThat(errors(Map.of(), "--log-format=xml")).contains("xml (expected: console or json)");
    assertThat(errors(Map.of(), "cluster", "--members=0")).contains("--members 0 (expected: 1 or");
    assertThat(errors(Map.of(), "--no-such-flag")).contains("--no-such-flag is unknown");
    assertThat(errors(Map.of(), "--max-txn-ops=-1"))
        .contains("--max-txn-ops -1 (expected: an integer from 0 to 18446744073709551615)");
  }

  @Test
  void aGeneratedCertificateDoesNotOpenAPortThatShouldCheckClients() {
    String data = "--data-dir=" + directory;
    assertThat(
            errors(
                Map.of(),
                data,
                "--listen-peer-urls=https://0.0.0.0:0",
                "--peer-auto-tls",
                "--peer-client-cert-auth"))
        .contains("cannot listen on https://0.0.0.0:0", "(expected: --peer-cert-file, or");
    assertThat(
            errors(
                Map.of(),
                data,
                "--listen-client-urls=https://0.0.0.0:0",
                "--auto-tls",
                "--trusted-ca-file=ca.pem"))
        .contains("cannot listen on https://0.0.0.0:0", "(expected: --cert-file, or");
  }

  @Test
  void flagsComeFromTheEnvironmentToo() {
    Map<String, String> environment =
        Map.of("ETCD_INITIAL_CLUSTER_STATE", "old", "ETCD_MAX_WALS", "3", "PATH", "/bin");
    assertThat(errors(environment)).contains("--initial-cluster-state old");
    assertThat(errors(environment, "--initial-cluster-state=older"))
        .contains("ETCD_INITIAL_CLUSTER_STATE conflicts with --initial-cluster-state");
    assertThat(errors(Map.of("ETCD_DISCOVERY_SRV", "x", "ETCD_INITIAL_CLUSTER_STATE", "old")))
        .contains("--discovery-srv is not supported");
  }

  @Test
  void configFileOverridesCommandLine() throws IOException {
    Path file = directory.resolve("etcd.yaml");
    Files.writeString(
        file,
        """
        name: m1
        peer-transport-security:
          cert-file: b.pem
        """);
    assertThat(errors(Map.of(), "--initial-cluster-state=old", "--config-file", file.toString()))
        .contains("--peer-cert-file: b.pem (expected: --peer-key-file as well)");
    Files.writeString(file, "corrupt-check-time: 5s");
    assertThat(errors(Map.of(), "--config-file", file.toString()))
        .contains("corrupt-check-time: 5s (expected: nanoseconds)");
    // As in the sample that comes with etcd.
    Files.writeString(
        file,
        """
        initial-cluster-state:
        proxy: 'off'
        log-outputs: [stderr]
        peer-transport-security:
          cert-file: b.pem
          key-file:
          allowed-cn: [m1, m2]
        """);
    assertThat(errors(Map.of(), "--config-file", file.toString()))
        .contains("--peer-cert-allowed-cn: m1,m2 (expected: --peer-trusted-ca-file as well)");
    assertThat(errors(Map.of(), "--config-file=none.yaml"))
        .contains("--config-file none.yaml (expected: a readable file)");
  }

  @Test
  void noErrorQuotesAPasswordOfTheConfigFile(@TempDir Path folder) throws Exception {
    for (String text :
        List.of(
            "discovery-config:\n  password: @sesame",
            "discovery-config:\n  password: *sesame",
            "discovery-config:\n  password:sesame",
            "discovery-config:\n\tpassword: sesame")) {
      Path file = Files.writeString(folder.resolve("etcd.yaml"), text);

      assertThat(errors(Map.of(), "--config-file", file.toString()))
          .contains("in line 2")
          .doesNotContain("sesame");
    }
  }

  @Test
  void parsesGoDurations() {
    assertThat(GoDuration.parse("--flag", "1h30m")).hasMinutes(90);
    assertThat(GoDuration.parse("--flag", "0.5s")).hasMillis(500);
    assertThat(GoDuration.parse("--flag", "0")).isZero();
    assertThat(GoDuration.parse("--flag", "-.5ms1.µs2ns")).hasNanos(-501_002);
  }

  @Test
  void parsesGoIntegers() {
    for (String text : List.of("26", "2_6", "0x1A", "0X_1a", "032", "0o32", "0b11010", "+26")) {
      assertThat(FlagSet.integer(text)).as(text).isEqualTo(26);
    }
    for (String text : List.of("", "08", "_1", "1_", "1__0", "0x", "1e3", " 1")) {
      assertThat(FlagSet.integer(text)).as(text).isNull();
    }
  }

  private static String errors(Map<String, String> environment, String... flags) {
    PrintStream before = System.err;
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
    try {
      assertThat(Main.run(environment, new StopSignal(), List.of(flags))).isNotZero();
    } finally {
      System.setErr(before);
    }
    return errors.toString(StandardCharsets.UTF_8);
  }
}
