// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftwire.PeerUrl;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.GoPeer;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.Sockets;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.netty.http.client.HttpClient;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.resources.LoopResources;

/** Peers at {@code unix} and {@code unixs} URLs. */
@Timeout(60)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix sockets with POSIX file names")
class UnixSocketTest {

  private final Deque<AutoCloseable> closeables = new ArrayDeque<>();

  @TempDir Path directory;

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable closeable : closeables) {
      closeable.close();
    }
  }

  @Tag("interop")
  @Timeout(value = 10, unit = TimeUnit.MINUTES) // The Go peer may have to be built.
  @ParameterizedTest
  @ValueSource(strings = {"unix", "unixs"})
  void everyChannelWorksWithGo(String scheme) throws Exception {
    Certificates ca = new Certificates(directory);
    TestPeer.Spec own = spec(1, hostAndPort(scheme, "127.0.0.1"), ca);
    TestPeer java = start(new RaftwirePeer(own, RaftwirePeer::besideEtcd));
    TestPeer go = start(new GoPeer(spec(2, hostAndPort(scheme, "127.0.0.1"), ca)));
    exchange(java, go);
    Await.until("Go's probes succeed", () -> go.probedHealthy(java.id()));
    Await.until("our probes succeed", () -> java.probedHealthy(go.id()));
  }

  @Test
  void everyChannelWorksAtAbsoluteAndRelativePaths() throws Exception {
    Path absolute = directory.resolve("one");
    Path relative = Path.of("").toAbsolutePath().relativize(directory.resolve("two"));
    TestPeer one = start(new RaftwirePeer(spec(1, "unix://" + absolute, null)));
    TestPeer two = start(new RaftwirePeer(spec(2, "unix:" + relative, null)));
    assertThat(two.url()).isEqualTo("unix:" + relative);
    exchange(one, two);
    one.stop();
    assertThat(absolute).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix", "unixs"})
  @Tag("long")
  void everyChannelWorksOnNioEventLoops(String scheme) throws Exception {
    EventLoopGroup group = Sockets.nioEventLoop(new DefaultThreadFactory("nio"));
    closeables.push(() -> group.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync());
    LoopResources nio = useNative -> group;
    Certificates ca = new Certificates(directory);
    String url = hostAndPort(scheme, "127.0.0.1");
    TestPeer one = start(new RaftwirePeer(spec(1, url, ca), config -> config.loopResources(nio)));
    exchange(one, start(new RaftwirePeer(spec(2, hostAndPort(scheme, "127.0.0.1"), ca))));
    one.stop();
    assertThat(file(url)).doesNotExist();
  }

  @Test
  void verifiesTheServersCertificateAgainstTheHost() throws Exception {
    Certificates ca = new Certificates(directory);
    TestPeer one = start(new RaftwirePeer(spec(1, hostAndPort("unixs", "127.0.0.1"), ca)));
    TestPeer two = start(new RaftwirePeer(spec(2, hostAndPort("unixs", "elsewhere"), ca)));
    one.addRemote(two.id(), two.url());
    assertThatThrownBy(() -> one.sendSnapshot(snapshot(one, two), 1, false).get())
        .hasStackTraceContaining("matching elsewhere");
  }

  @Test
  void peerClientsReuseTheirConnections() throws Exception {
    Certificates ca = new Certificates(directory);
    TestPeer server = start(new RaftwirePeer(spec(1, hostAndPort("unixs", "127.0.0.1"), ca)));
    TestPeer.Tls files = ca.issue(true);
    ConnectionProvider pool = ConnectionProvider.create("peer-clients", 1);
    closeables.push(() -> pool.disposeLater().block());
    AtomicInteger connections = new AtomicInteger();
    Function<PeerUrl, HttpClient> clients =
        RaftHttpTransport.peerClients(
            HttpClient.create(pool)
                .doOnChannelInit((observer, channel, remote) -> connections.incrementAndGet()),
            PeerTls.fromPem(files.certificate(), files.key()).trustedCa(files.ca()).build());
    for (int i = 0; i < 2; i++) {
      HttpClient client = clients.apply(PeerUrl.parse(server.url()));
      assertThat(client.get().uri("/raft/probing").responseContent().aggregate().asString().block())
          .contains("\"OK\":true");
    }
    assertThat(connections).hasValue(1);
  }

  @Test
  void replacesAStaleSocketFileButNotOneInUse() throws Exception {
    Path file = directory.resolve("socket");
    String url = "unix://" + file;
    try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      other.bind(UnixDomainSocketAddress.of(file));
      assertThatThrownBy(() -> start(new RaftwirePeer(spec(1, url, null))))
          .hasMessageContaining("cannot listen on " + url);
    }
    assertThat(file).exists();
    assertThat(start(new RaftwirePeer(spec(1, url, null))).url()).isEqualTo(url);
  }

  @Test
  void neverDeletesARegularFile() throws Exception {
    Path file = Files.writeString(directory.resolve("data"), "important");
    assertThatThrownBy(() -> start(new RaftwirePeer(spec(1, "unix://" + file, null))))
        .hasMessageContaining("cannot listen on unix://" + file);
    assertThat(file).hasContent("important");
  }

  /** Uses the pipeline, both kinds of stream and the snapshot channel, in both directions. */
  private static void exchange(TestPeer one, TestPeer two) throws Exception {
    List<List<TestPeer>> directions = List.of(List.of(one, two), List.of(two, one));
    one.addPeer(two.id(), two.url());
    two.addPeer(one.id(), one.url());
    Await.until("streams are up", () -> one.connected(two.id()) && two.connected(one.id()));
    for (List<TestPeer> direction : directions) {
      TestPeer from = direction.get(0);
      TestPeer to = direction.get(1);
      // A MsgSnap without a body is always posted.
      for (MessageType type :
          List.of(MessageType.MsgApp, MessageType.MsgVote, MessageType.MsgSnap)) {
        to.forgetReceived();
        assertThat(from.send(TestMessages.everyField(type, from.id(), to.id()))).isTrue();
        Await.until(type + " arrives", () -> to.received().size() == 1);
        assertThat(to.received()).extracting(Message::getType).containsExactly(type);
      }
      boolean fromFile = from == one;
      String crc32 = from.sendSnapshot(snapshot(from, to), 300_000, fromFile).get();
      TestPeer.Saved expected = new TestPeer.Saved(7, 300_000, crc32);
      Await.until("the snapshot is saved", () -> to.saved().contains(expected));
    }
  }

  private static Message snapshot(TestPeer from, TestPeer to) {
    Message.Builder snapshot =
        TestMessages.everyField(MessageType.MsgSnap, from.id(), to.id()).toBuilder();
    snapshot.getSnapshotBuilder().getMetadataBuilder().setIndex(7);
    return snapshot.build();
  }

  /** A socket file in the working directory, the only kind that Go can listen on and dial. */
  private String hostAndPort(String scheme, String host) {
    String url = scheme + "://" + host + ":" + ThreadLocalRandom.current().nextInt(1 << 30);
    closeables.addLast(() -> Files.deleteIfExists(file(url)));
    return url;
  }

  private static Path file(String url) {
    return Path.of(PeerUrl.parse(url).socketPath().orElseThrow());
  }

  private TestPeer.Spec spec(long id, String url, Certificates ca) throws Exception {
    TestPeer.Spec spec =
        TestPeer.Spec.of(id, Files.createTempDirectory(directory, "member")).socketUrl(url);
    return url.startsWith("unixs:") ? spec.tls(ca.issue(true)) : spec;
  }

  private TestPeer start(TestPeer peer) {
    closeables.push(peer::stop);
    peer.start();
    return peer;
  }
}
