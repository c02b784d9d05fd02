// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.tls.SecretFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

/** Starts an application that may not enter the directory of its secret. */
@Tag("interop")
class ClosedDirectoryInteropTest {

  @ImportAutoConfiguration(RaftwireClientAutoConfiguration.class)
  static class Application {
    static void main(String[] arguments) {
      SpringApplication.run(Application.class, arguments).close();
    }
  }

  @Test
  void theReportNamesThePermission(@TempDir Path directory) throws Exception {
    Path secret = Files.createDirectory(directory.resolve("closed")).resolve("clients.secret");
    SecretFile.create(secret);
    Files.setPosixFilePermissions(secret.getParent(), PosixFilePermissions.fromString("rw-------"));
    List<String> command = new ArrayList<>();
    // Root can enter each directory.
    if (Files.exists(secret)) {
      command.addAll(List.of("setpriv", "--bounding-set=-dac_override,-dac_read_search"));
    }
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Application.class.getName(),
            "--spring.main.web-application-type=none",
            "--raftwire.client.urls=https://127.0.0.1:1",
            "--raftwire.client.secret-file=" + secret));
    Process application = new ProcessBuilder(command).redirectErrorStream(true).start();

    assertThat(application.getInputStream())
        .asString(UTF_8)
        .contains("raftwire.client.secret-file is invalid: permission denied");
  }
}
