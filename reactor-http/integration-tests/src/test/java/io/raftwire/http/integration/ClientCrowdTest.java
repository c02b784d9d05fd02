// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftwire.PeerUrl;
import io.raftwire.http.client.RaftHttpClientPort;
import io.raftwire.http.client.RaftHttpConnector;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.http.tls.SecretFile;
import io.raftwire.raft.client.AccessDeniedException;
import io.raftwire.raft.client.RaftClient;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.testkit.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.netty.resources.LoopResources;

/** Many callers at a real client port with a secret. */
@Tag("long")
class ClientCrowdTest extends FeedFixture {

  private final LoopResources loops = LoopResources.create("crowd", 1, true);
  private Path secret;
  private PeerTls portTls;
  private PeerTls clientTls;

  @BeforeEach
  void startMember() throws IOException {
    running.add(() -> loops.disposeLater(Duration.ZERO, WAIT).block(WAIT));
    secret = root.resolve("clients.secret");
    SecretFile.create(secret);
    portTls = PeerTls.fromSecret(secret);
    clientTls = PeerTls.fromSecret(secret);
    var port = RaftHttpClientPort.builder(url(0).replace("http", "https")).tls(portTls).build();
    node(0, builder -> builder.clientPort(port));
  }

  private RaftGroup<String, Long, Void, Void> client(int port, PeerTls tls) {
    var client =
        RaftClient.builder(CODECS)
            .urls("https://127.0.0.1:" + port)
            .discovery(false)
            .requestTimeout(WAIT.multipliedBy(2))
            .connector(RaftHttpConnector.builder().tls(tls).loopResources(loops).build())
            .build();
    running.add(client);
    return client.group(0);
  }

  private void load(String secrets) throws IOException {
    Path next = Files.writeString(root.resolve("next"), secrets);
    Files.move(next, secret, StandardCopyOption.ATOMIC_MOVE);
    boolean _ = portTls.reload();
    boolean _ = clientTls.reload();
  }

  @Test
  @Tag("extended")
  @Timeout(600)
  void twoThousandClientsConnectAtOnce() {
    List<RaftGroup<String, Long, Void, Void>> clients =
        Stream.generate(() -> client(ports.getFirst(), clientTls)).limit(2000).toList();

    assertThat(Flux.fromIterable(clients).flatMap(one -> one.propose("a"), 2000).toIterable())
        .hasSize(2000);
  }

  @Test
  void callersThatSendNothingOrStallHoldUpNoClient() throws IOException {
    for (int i = 0; i < 200; i++) {
      Socket caller = new Socket(InetAddress.getLoopbackAddress(), ports.getFirst());
      running.add(caller);
      // The first bytes of a TLS record with a handshake message.
      caller.getOutputStream().write(new byte[] {22, 3, 1}, 0, i % 4);
    }
    Socket last = (Socket) running.getLast();

    assertThat(client(ports.getFirst(), clientTls).propose("a").block()).isOne();
    await().atMost(WAIT).until(() -> last.getInputStream().read() < 0);
  }

  @Test
  void aRotationKeepsOnlyTheConnectionsOfThoseWithTheNewSecret() throws IOException {
    String old = Files.readString(secret);
    SecretFile.create(root.resolve("new.secret"));
    String next = Files.readString(root.resolve("new.secret"));
    // It trusts the new secret, so the port must be the one that refuses.
    var former = client(ports.getFirst(), PeerTls.fromSecretText(old + next));
    assertThat(former.propose("a").block()).isOne();
    try (TcpProxy proxy = new TcpProxy(ports.getFirst())) {
      var client = client(PeerUrl.parse(proxy.url()).port(), clientTls);
      // A busy machine can break a connection, so that the rotation has to be repeated.
      await()
          .atMost(WAIT)
          .until(
              () -> {
                load(old);
                keepBusy(client);
                int connections = proxy.accepted();
                for (String step : List.of(next + old, next)) {
                  load(step);
                  keepBusy(client);
                }
                return proxy.accepted() == connections;
              });
    }
    await()
        .atMost(WAIT)
        .untilAsserted(
            () ->
                assertThatThrownBy(former.propose("a")::block)
                    .isInstanceOf(AccessDeniedException.class));
  }

  /** Sends commands for longer than the port needs to check the credentials of an exchange. */
  private static void keepBusy(RaftGroup<String, Long, Void, Void> client) {
    client.propose("a").repeat().take(Duration.ofSeconds(2)).blockLast();
    assertThat(client.propose("a").block()).isPositive();
  }
}
