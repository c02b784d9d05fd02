// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.snippets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.Payloads;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent;
import io.raftwire.TransportFactory;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.admin.RaftAdmin;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.netty.DisposableServer;
import reactor.netty.http.server.HttpServer;

/** What a process without credentials gets at a LAN address, in a network namespace. */
@Tag("interop")
@Timeout(600)
class NeighbourInteropTest {

  private static final String LAN = "10.9.0.1";
  private static final String NETWORK =
      "ip link set lo up; ip address add " + LAN + "/32 dev lo; exec \"$@\"";
  private static final Consumer<RaftHttpConfig.Builder> DEFAULTS = http -> {};

  @Test
  void aNeighbourGetsNothing(@TempDir Path directory) throws Exception {
    assumeTrue(
        System.getenv("CI") != null
            || new ProcessBuilder("sh", "-c", "unshare --net ip link").start().waitFor() == 0,
        "needs Linux, root, util-linux and iproute2");
    Process process =
        new ProcessBuilder(
                "unshare",
                "--net",
                "sh",
                "-ec",
                NETWORK,
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Scenario.class.getName())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).as(output).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  /** Runs in the namespace, whose only addresses are its own. */
  static final class Scenario {

    private Scenario() {}

    public static void main(String[] args) {
      try {
        SecretFile.create(Path.of("cluster.secret"));
        SecretFile.create(Path.of("other.secret"));
        PeerTls tls = PeerTls.fromSecret(Path.of("cluster.secret"));
        aNodeServesOnlyTheHoldersOfItsSecret(tls);
        mountedRoutesFollowTheSameRule(tls);
        System.exit(0);
      } catch (Throwable e) {
        e.printStackTrace();
        System.exit(1);
      }
    }

    private static void aNodeServesOnlyTheHoldersOfItsSecret(PeerTls tls) throws Exception {
      String plain = "http://" + LAN + ":2380";
      assertThatThrownBy(() -> node(plain, DEFAULTS))
          .hasMessageContaining("without authentication");

      String url = "https://" + LAN + ":2380";
      SumMember member = node(url, http -> http.tls(tls));
      member.found().then(member.increment()).block();
      // This one trusts the member, so the member must be the one that refuses.
      PeerTls other =
          PeerTls.fromSecretText(
              Files.readString(Path.of("other.secret"))
                  + Files.readString(Path.of("cluster.secret")));
      assertThatThrownBy(() -> backUp(plain, DEFAULTS)).hasMessageContaining("secret");
      assertThatThrownBy(() -> backUp(url, DEFAULTS)).hasMessageContaining("control request");
      assertThatThrownBy(() -> backUp(url, http -> http.tls(other)))
          .hasMessageContaining("control request");
      assertThat(Path.of("got.backup")).doesNotExist();
      backUp(url, http -> http.tls(tls));
      assertThat(Path.of("got.backup")).isNotEmptyFile();

      // Its start completes after the first attempt to join.
      var neighbour =
          RaftNode.builder(new SumMember.Sum(), SumMember.CODECS)
              .directory(Path.of("neighbour"))
              .url("https://" + LAN + ":2390")
              .initialMembers(url)
              .requestTimeout(Duration.ofSeconds(1))
              .transport(RaftHttpTransport.factory(http -> http.tls(other)))
              .build();
      neighbour.start().block();
      assertThatThrownBy(() -> neighbour.read(sum -> sum.query("value")).block())
          .isInstanceOf(RequestException.class);
      assertThat(neighbour.status().members().all()).isEmpty();
    }

    private static SumMember node(String url, Consumer<RaftHttpConfig.Builder> http) {
      return SumMember.node(
          new SumMember.Settings(Path.of("data"), url, url, http, Optional.empty()));
    }

    private static void backUp(String url, Consumer<RaftHttpConfig.Builder> http) {
      TransportFactory transport = RaftHttpTransport.factory(http);
      RaftAdmin.connect(transport, PeerUrls.of(url), SumMember.PATIENCE)
          .flatMap(admin -> admin.backup(Path.of("got.backup"), Set.of(), bytes -> {}))
          .block();
    }

    private static void mountedRoutesFollowTheSameRule(PeerTls tls) {
      HttpServer plain = HttpServer.create();
      HttpServer secure = plain.secure(ssl -> ssl.sslContext(tls.serverContext()));
      Consumer<RaftHttpConfig.Builder> secret = http -> http.tls(tls);
      Consumer<RaftHttpConfig.Builder> trusted = http -> http.allowUnauthenticated(true);

      assertThat(arrives(plain, DEFAULTS, "http://" + LAN, DEFAULTS)).isFalse();
      assertThat(arrives(plain, secret, "http://" + LAN, DEFAULTS)).isFalse();
      assertThat(arrives(plain, DEFAULTS, "http://127.0.0.1", DEFAULTS)).isTrue();
      assertThat(arrives(plain, trusted, "http://" + LAN, DEFAULTS)).isTrue();
      assertThat(arrives(secure, secret, "https://" + LAN, secret)).isTrue();
    }

    /** Returns whether a message reaches mounted routes, or gets status 401. */
    private static boolean arrives(
        HttpServer application,
        Consumer<RaftHttpConfig.Builder> receiving,
        String host,
        Consumer<RaftHttpConfig.Builder> sending) {
      RaftHttpTransport receiver = transport(1, receiving);
      RaftHttpTransport sender = transport(2, sending);
      DisposableServer server = application.route(receiver.routes()).bindNow();
      CompletableFuture<?> arrived = receiver.inbound().next().toFuture();
      CompletableFuture<?> refused =
          sender
              .events()
              .ofType(TransportEvent.PeerInactive.class)
              .filter(event -> event.cause().detail().startsWith("status 401"))
              .next()
              .toFuture();
      sender.addRemote(receiver.id(), PeerUrls.of(host + ":" + server.port()));
      await()
          .atMost(SumMember.PATIENCE)
          .until(
              () -> {
                sender.offer(Payloads.urgent(receiver.id(), ByteString.copyFromUtf8("hello")));
                return arrived.isDone() || refused.isDone();
              });
      boolean result = arrived.isDone();
      Mono.when(sender.stop(), receiver.stop()).block();
      server.disposeNow();
      return result;
    }

    private static RaftHttpTransport transport(int id, Consumer<RaftHttpConfig.Builder> settings) {
      RaftHttpConfig.Builder config = RaftHttpConfig.builder(MemberId.of(id), ClusterId.of(1));
      settings.accept(config);
      RaftHttpTransport transport = RaftHttpTransport.create(config.build());
      transport.start().block();
      return transport;
    }
  }
}
