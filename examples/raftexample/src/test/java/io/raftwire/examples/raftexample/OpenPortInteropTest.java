// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.raftexample;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a member at an address other than loopback, in a network namespace of its own. */
@Tag("interop")
class OpenPortInteropTest {

  private static final String SCRIPT =
      """
      ip link set lo up && ip address add 10.9.0.1/32 dev lo || exit
      member() { "$JAVA" -XX:TieredStopAtLevel=1 "$MAIN" 1 http://10.9.0.1:2380 8080 "$@"; }
      request() { curl -sf --noproxy '*' "$@"; }
      member
      echo "without the flag: $?"
      member --allow-unauthenticated &
      until request -X PUT 127.0.0.1:8080/key -d value; do sleep 0.2; done
      echo "on loopback: $(request 127.0.0.1:8080/key)"
      request 10.9.0.1:8080/key
      echo "at the peer address: $?"
      """;

  @TempDir private Path directory;

  @Test
  void anOpenPeerPortNeedsTheFlagWhichDoesNotOpenTheApi() throws Exception {
    assumeTrue(
        System.getenv("CI") != null || run("ip -V && curl -V && echo usable").endsWith("usable\n"),
        "this needs ip, curl and the right to create namespaces");
    assertThat(run(SCRIPT))
        .containsSubsequence(
            "without authentication",
            "without the flag: 1",
            "on loopback: value",
            // The exit code of curl for a refused connection.
            "at the peer address: 7");
  }

  // The namespace of processes terminates the member with the script.
  private String run(String script) throws IOException {
    ProcessBuilder shell =
        new ProcessBuilder(
            "sh", "-c", "unshare -rnp --mount-proc --kill-child timeout 240 sh -c \"$0\"", script);
    shell
        .environment()
        .put("JAVA", Path.of(System.getProperty("java.home"), "bin/java").toString());
    shell.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    shell.environment().put("MAIN", Main.class.getName());
    Process process = shell.directory(directory.toFile()).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }
}
