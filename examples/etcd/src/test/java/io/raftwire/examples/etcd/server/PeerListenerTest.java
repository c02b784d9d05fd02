// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftwire.PeerUrls;
import io.raftwire.examples.etcd.server.peer.PeerClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A member's peer URL, which the transport's listener serves. */
@Timeout(120)
class PeerListenerTest {

  @TempDir Path directory;

  @Test
  void validatesRequestsToPeerEndpointsAndAdditionalRoutes() throws IOException {
    try (Members members = new Members(directory, "a")) {
      members.start("a");
      int port = members.cluster().get("a").urls().get(0).port();
      assertThat(send(port, "GET /raft/%zz HTTP/1.1")).startsWith("HTTP/1.1 400");
      assertThat(send(port, "POST /members/promote/%zz HTTP/1.1")).startsWith("HTTP/1.1 400");
      assertThat(send(port, "POST /raft HTTP/9.9")).startsWith("HTTP/1.1 505");
      assertThat(send(port, "GET /version HTTP/9.9")).startsWith("HTTP/1.1 505");
      assertThat(send(port, "GET /members HTTP/1.1"))
          .startsWith("HTTP/1.1 200")
          .containsOnlyOnce("X-Etcd-Cluster-ID");
    }
  }

  @Test
  @Tag("long")
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "a Windows path is not valid in a unix: URL")
  void membersReplicateAndCallEachOtherOverUnixSockets() {
    PeerClient client = new PeerClient(null);
    try (Members members = new Members(directory).withLongElectionTimeout()) {
      for (String name : List.of("a", "b")) {
        members.cluster().put(name, PeerUrls.of("unix://" + directory.resolve(name + ".sock")));
      }
      members.start("a", "b");
      members.put("a", "key", "value");
      assertThat(members.read("b", "key")).isEqualTo("value");
      PeerClient.Cluster cluster =
          client.cluster(members.cluster().get("b"), Members.SOON).block(Members.SOON);
      assertThat(cluster.members()).hasSize(2);
    } finally {
      client.close().block(Members.SOON);
    }
  }

  @Test
  void clientUrlsMustBeTcp() {
    ServerConfig.Builder config =
        ServerConfig.builder("a", directory).listenClientUrls(PeerUrls.of("unix://localhost:2379"));
    assertThatIllegalArgumentException()
        .isThrownBy(config::build)
        .withMessage("listen client URLs: unix://localhost:2379 (expected: http or https)");
  }

  private static String send(int port, String requestLine) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) Members.SOON.toMillis());
      String head = requestLine + "\r\nHost: x\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
