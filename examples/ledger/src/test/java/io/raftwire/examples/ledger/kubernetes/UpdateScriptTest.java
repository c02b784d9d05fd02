// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.ledger.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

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

  @Test
  void noPodIsDeletedWhileAnotherIsDown() throws Exception {
    program("kubectl", KUBECTL);
    program("sleep", SLEEP);
    Files.writeString(directory.resolve("ledger-0"), "True\n");
    Files.writeString(directory.resolve("ledger-1"), "True\n");
    Files.writeString(directory.resolve("ledger-2"), "False\n");
    ProcessBuilder script =
        new ProcessBuilder(Path.of("kubernetes/update.sh").toAbsolutePath().toString())
            .directory(directory.toFile());
    script.environment().put("PATH", directory + ":" + System.getenv("PATH"));

    assertThat(script.start().waitFor()).isZero();
    assertThat(Files.readAllLines(directory.resolve("deleted")))
        .containsExactly("ledger-0 with 3 ready", "ledger-1 with 3 ready", "ledger-2 with 3 ready");
  }

  private void program(String name, String commands) throws Exception {
    Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + commands);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }
}
