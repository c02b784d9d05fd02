// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Members whose name has a first address that drops packets. A JVM of their own knows the name. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class SilentAddressTest {

  private static final String NAME = "member.test";
  private static final String SILENT = "127.0.0.2";

  // The garbage collector would close them.
  private static final List<AutoCloseable> sockets = new ArrayList<>();

  @Test
  void aClusterIsFoundedAndAMemberJoins(@TempDir Path directory) throws Exception {
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"), SILENT + " " + NAME + "\n127.0.0.1 " + NAME + "\n");
    Process members =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djdk.net.hosts.file=" + hosts,
                "-cp",
                System.getProperty("java.class.path"),
                Members.class.getName(),
                directory.toString())
            .redirectErrorStream(true)
            .start();

    String output = new String(members.getInputStream().readAllBytes(), UTF_8);
    assertThat(members.waitFor()).as(output).isZero();
  }

  /** Fills the backlog of a listener, so that Linux drops further connection attempts. */
  private static void silence(int port) throws IOException {
    sockets.add(new ServerSocket(port, 1, InetAddress.getByName(SILENT)));
    try {
      while (true) {
        Socket filler = new Socket();
        sockets.add(filler);
        filler.connect(new InetSocketAddress(SILENT, port), 500);
      }
    } catch (SocketTimeoutException full) {
      assertThat(sockets).hasSizeGreaterThan(2);
    }
  }

  static final class Members {
    private Members() {}

    static void main(String[] arguments) {
      try {
        run(Path.of(arguments[0]));
      } catch (IOException | RuntimeException e) {
        e.printStackTrace(System.out);
        Runtime.getRuntime().halt(1);
      }
      Runtime.getRuntime().halt(0);
    }

    private static void run(Path directory) throws IOException {
      List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
      List<RaftNode<?, ?, ?>> nodes = new ArrayList<>();
      for (int port : ports) {
        silence(port);
        PeerUrls listening = PeerUrls.of("http://127.0.0.1:" + port);
        var node =
            RaftNode.builder(new FeedFixture.Count(), Codec.STRING, Codec.LONG)
                .directory(directory.resolve("member-" + port))
                .url(url(port))
                .initialMembers(url(ports.get(0)) + "," + url(ports.get(1)))
                .transport(RaftHttpTransport.factory(http -> http.listenUrls(listening)))
                .build();
        node.start().block(FeedFixture.WAIT);
        nodes.add(node);
      }
      nodes.getFirst().found().retryWhen(AFTER_PAUSE).block(FeedFixture.WAIT);
      await().atMost(FeedFixture.WAIT).until(() -> nodes.getLast().status().ready());
    }

    private static String url(int port) {
      return "http://" + NAME + ":" + port;
    }
  }
}
