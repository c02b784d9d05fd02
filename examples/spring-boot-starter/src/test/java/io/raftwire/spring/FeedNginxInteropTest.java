// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.spring;

import static io.raftwire.spring.Fixtures.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftwire.testkit.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link FeedResponse} behind an nginx with TLS and its defaults, which buffer a response. */
@Tag("interop")
@Timeout(300)
class FeedNginxInteropTest {

  private static String config(int port, int backend) {
    return """
      daemon off; master_process off; pid nginx.pid; events {}
      http {
        access_log off;
        client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t; scgi_temp_path t;
        ssl_certificate proxy.crt; ssl_certificate_key proxy.key;
        server { listen 127.0.0.1:%s ssl; location / { proxy_pass http://127.0.0.1:%s; } }
      }
      """
        .formatted(port, backend);
  }

  @ParameterizedTest
  @ValueSource(strings = {"reactive", "servlet"})
  void anEventPassesAtOnce(String stack, @TempDir Path directory) throws Exception {
    // Debian installs it there, which is not on the path of an ordinary user.
    String nginx = "/usr/sbin/nginx";
    assumeTrue(System.getenv("CI") != null || Files.isExecutable(Path.of(nginx)), "no " + nginx);
    ReadmeProject programs = new ReadmeProject(directory);
    int port = Ports.free();
    try (var context = NotesApplication.run(NotesApplication.class, stack)) {
      String certificate =
          "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout proxy.key -out proxy.crt";
      assertThat(programs.run("openssl", List.of(certificate.split(" "))).waitFor()).isZero();
      Files.writeString(
          directory.resolve("nginx.conf"), config(port, NotesApplication.port(context)));
      programs.run(
          "nginx", List.of(nginx, "-p", directory.toString(), "-e", "stderr", "-c", "nginx.conf"));
      eventually().until(() -> Files.exists(directory.resolve("nginx.pid")));
      programs.run(
          "events", List.of("curl", "-ksN", "https://127.0.0.1:" + port + "/feed?after=0"));

      NotesApplication.add(context, "hello");

      eventually().until(() -> Files.readString(directory.resolve("events.log")).contains("hello"));
    } finally {
      programs.stop();
    }
  }
}
