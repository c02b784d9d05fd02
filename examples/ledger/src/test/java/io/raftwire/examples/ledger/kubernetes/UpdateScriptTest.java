// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** Runs update.sh against a stand-in for kubectl, whose pods become ready while it sleeps. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a shell")
class UpdateScriptTest {

  // The file of a pod has what the script's template prints for it.
  private static final String KUBECTL =
      """
      case "$1 $2" in
        "get statefulset") echo 3 ;;
        "get pods") cat ledger-0 ledger-1 ledger-2 ;;
        "delete pod")
          echo "$3 with $(cat ledger-? | grep -cx True) ready" >> deleted
          echo 2026-01-01T00:00:00ZTrue > "$3" ;;
        "exec ledger-0") shift 3; exec "$@" ;;
        *) exit 1 ;;
      esac
      """;

  // A pod that is being deleted is replaced by one that is not ready yet.
  private static final String SLEEP =
      """
      for pod in ledger-?; do
        case $(cat $pod) in False) echo True > $pod ;; *ZTrue) echo False > $pod ;; esac
      done
      """;

  @TempDir private Path directory;

  private static final String TOKEN = "0123456789abcdef".repeat(4);

  @Test
  void noPodIsDeletedWhileAnotherIsDown() throws Exception {
    assertThat(update(3, TOKEN).waitFor()).isZero();
    assertThat(Files.readAllLines(directory.resolve("deleted")))
        .containsExactly("ledger-0 with 3 ready", "ledger-1 with 3 ready", "ledger-2 with 3 ready");
  }

  @Test
  void noPodIsDeletedWhileAMemberHasNoPod() throws Exception {
    assertStops(update(5, TOKEN), "the cluster has 5 members, but the StatefulSet has 3");
  }

  @Test
  void noPodIsDeletedUnlessTheClusterResponds() throws Exception {
    assertStops(update(3, "another"), "has not reported the members");
  }

  private void assertStops(Process script, String cause) throws Exception {
    assertThat(script.getErrorStream()).asString(UTF_8).contains(cause);
    assertThat(script.waitFor()).isOne();
    assertThat(directory.resolve("deleted")).doesNotExist();
  }

  /** Runs the script with three pods, whose web server reports members to one token. */
  private Process update(int members, String accepted) throws Exception {
    program("kubectl", KUBECTL);
    program("sleep", SLEEP);
    Files.writeString(directory.resolve("ledger-0"), "True\n");
    Files.writeString(directory.resolve("ledger-1"), "True\n");
    Files.writeString(directory.resolve("ledger-2"), "False\n");
    Files.writeString(directory.resolve("api.token"), TOKEN + "\r\n");
    String status = "{\"members\":" + Collections.nCopies(members, "{\"role\":\"VOTER\"}") + "}";
    DisposableServer pod =
        HttpServer.create()
            .host("127.0.0.1")
            .handle(
                (request, response) ->
                    request.requestHeaders().contains("Authorization", "Bearer " + accepted, false)
                        ? response.sendString(Mono.just(status))
                        : response.status(401).send())
            .bindNow();
    ProcessBuilder script =
        new ProcessBuilder(Path.of("kubernetes/update.sh").toAbsolutePath().toString())
            .directory(directory.toFile());
    script.environment().put("PATH", directory + ":" + System.getenv("PATH"));
    script.environment().put("SERVER_PORT", Integer.toString(pod.port()));
    script.environment().put("LEDGER_TOKENFILE", "api.token");
    try {
      return script.start().onExit().join();
    } finally {
      pod.disposeNow();
    }
  }

  private void program(String name, String commands) throws Exception {
    Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + commands);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
