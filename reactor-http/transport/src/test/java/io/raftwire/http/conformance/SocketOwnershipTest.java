// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.SendOutcome;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Certificates;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.testkit.Sockets;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.http.tls.PeerTls;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;
import reactor.netty.resources.LoopResources;

/**
 * {@code stop()} and {@code removePeer} close every socket, at any stage of its connection. The
 * link timeout is a day and the remote side never closes, so nothing else can close one.
 */
@Timeout(60)
class SocketOwnershipTest {

  private static final MemberId PEER = MemberId.of(2);
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  // Two streams, a pipeline request and a snapshot.
  private static final int CONNECTIONS = 4;

  enum Action {
    STOP,
    REMOVE_PEER
  }

  private final SharedLoops loops = new SharedLoops();

  @TempDir private Path directory;

  @AfterEach
  void shutDownLoops() {
    loops.worker.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
    loops.acceptor.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @ParameterizedTest
  @EnumSource
  void closesSocketsThatAreNotRegisteredYet(Action action) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, LOOPBACK)) {
      RaftHttpTransport transport = start(config().loopResources(loops));
      CompletableFuture<Void> resume = loops.pauseWorker();
      connect(transport, url("https", silent));
      run(action, transport);
      resume.complete(null);
      assertAllClosed(action, transport);
    }
  }

  @ParameterizedTest
  @EnumSource
  @EnabledOnOs(
      value = OS.LINUX,
      disabledReason = "Linux drops a SYN while the accept queue is full")
  void closesSocketsThatAreConnecting(Action action) throws Exception {
    try (ServerSocket full = new ServerSocket(0, 1, LOOPBACK);
        Socket first = new Socket(LOOPBACK, full.getLocalPort());
        Socket second = new Socket(LOOPBACK, full.getLocalPort())) {
      assertThat(List.of(first, second)).allMatch(Socket::isConnected);
      RaftHttpTransport transport = start(config().loopResources(loops));
      connect(transport, url("http", full));
      Await.until("registered", () -> loops.tcp().allMatch(Channel::isRegistered));
      assertThat(loops.tcp()).noneMatch(Channel::isActive);
      run(action, transport);
      assertAllClosed(action, transport);
    }
  }

  @ParameterizedTest
  @CsvSource({"STOP,https", "STOP,http", "REMOVE_PEER,https", "REMOVE_PEER,http"})
  void closesSocketsThatAwaitTheHandshakeOrTheResponse(Action action, String scheme)
      throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 50, LOOPBACK)) {
      RaftHttpTransport transport = start(config().loopResources(loops));
      connect(transport, url(scheme, silent));
      Await.until("connected", () -> loops.tcp().allMatch(Channel::isActive));
      run(action, transport);
      if (action == Action.STOP) {
        assertThat(loops.channels).noneMatch(Channel::isOpen);
      }
      assertAllClosed(action, transport);
    }
  }

  @ParameterizedTest
  @EnumSource
  void closesPooledConnectionsToAPreviousUrl(Action action) throws Exception {
    RawServer.Script keepAlive =
        (connection, request) -> {
          connection.timeout(0).send("HTTP/1.1 204 No Content\r\nX-Etcd-Cluster-ID: 1\r\n\r\n");
          while (true) {
            connection.head(); // Throws when the client closes the connection.
          }
        };
    try (RawServer previous =
            new RawServer(head -> head.path().equals("/raft") ? keepAlive : null);
        ServerSocket silent = new ServerSocket(0, 50, LOOPBACK)) {
      RaftHttpTransport transport = start(config().loopResources(loops));
      transport.addPeer(PEER, PeerUrls.of(previous.url()));
      transport.offer(Sample.append(1, 2, 1, 10));
      Await.until("posted", () -> transport.peer(PEER).activeSince().isPresent());
      transport.updatePeer(PEER, url("http", silent));
      run(action, transport);
      assertAllClosed(action, transport);
    }
  }

  @Test
  void stopClosesAnAcceptedSocketThatIsNotRegisteredYet() throws Exception {
    RaftHttpTransport transport =
        start(config().loopResources(loops).listenUrls(PeerUrls.of("http://127.0.0.1:0")));
    int port = transport.advertisedUrls().orElseThrow().urls().get(0).port();
    CompletableFuture<Void> resume = loops.pauseWorker();
    try (Socket client = new Socket(LOOPBACK, port)) {
      Await.until(
          "accepted", () -> ((SingleThreadEventExecutor) loops.worker.next()).pendingTasks() > 0);
      transport.stop().block();
      resume.complete(null);
      client.setSoTimeout(20_000);
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  @Tag("long")
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void stopRightAfterAddPeerLeavesNoSocketOnTheTransportsOwnLoops() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1000, LOOPBACK)) {
      RaftHttpConfig.Builder config = config();
      Set<String> before = Set.of();
      for (int i = 0; i < 100; i++) {
        RaftHttpTransport transport = start(config);
        transport.addPeer(PEER, url(i % 2 == 0 ? "http" : "https", silent));
        transport.stop().block();
        if (i == 0) {
          before = openSockets(); // The JDK keeps a socket of its own from the first use on.
        }
      }
      assertThat(openSockets()).isSubsetOf(before);
    }
  }

  private RaftHttpConfig.Builder config() throws Exception {
    TestPeer.Tls tls = new Certificates(directory).issue(false);
    return RaftHttpConfig.builder(MemberId.of(1), ClusterId.of(1))
        .tls(PeerTls.fromPem(tls.certificate(), tls.key()).trustedCa(tls.ca()).build())
        .allowUnauthenticated(true) // It dials both schemes.
        .linkTimeout(Duration.ofDays(1))
        .drainTimeout(Duration.ZERO);
  }

  private static RaftHttpTransport start(RaftHttpConfig.Builder config) {
    RaftHttpTransport transport = RaftHttpTransport.create(config.build());
    transport.start().block();
    return transport;
  }

  private static PeerUrls url(String scheme, ServerSocket server) {
    return PeerUrls.of(scheme + "://127.0.0.1:" + server.getLocalPort());
  }

  private void connect(RaftHttpTransport transport, PeerUrls urls) {
    transport.addPeer(PEER, urls);
    assertThat(transport.offer(Sample.message(MessageType.MsgHeartbeat, 1, 2, 1)))
        .isEqualTo(SendOutcome.QUEUED);
    transport
        .sendSnapshot(Sample.snapshot(1, 2, 1), Mono.just(Unpooled.EMPTY_BUFFER))
        .onErrorComplete()
        .subscribe();
    Await.until("all sockets exist", () -> loops.tcp().count() == CONNECTIONS);
  }

  private static void run(Action action, RaftHttpTransport transport) {
    if (action == Action.STOP) {
      transport.stop().block();
    } else {
      transport.removePeer(PEER);
    }
  }

  /** The DNS resolver's UDP socket belongs to the transport, so only a stop closes it. */
  private void assertAllClosed(Action action, RaftHttpTransport transport) {
    Await.until("TCP sockets closed", () -> loops.tcp().noneMatch(Channel::isOpen));
    if (action == Action.REMOVE_PEER) {
      transport.stop().block();
    }
    loops.worker.submit(() -> {}).syncUninterruptibly();
    Await.until("all sockets closed", () -> loops.channels.stream().noneMatch(Channel::isOpen));
  }

  private static Set<String> openSockets() throws IOException {
    Set<String> sockets = new HashSet<>();
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          sockets.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException e) {
          // Closed since the listing.
        }
      }
    }
    sockets.removeIf(target -> !target.startsWith("socket:"));
    return sockets;
  }

  /** Event loops of the application, which record every channel that is created for them. */
  private static final class SharedLoops implements LoopResources {

    final EventLoopGroup acceptor = newLoop();
    final EventLoopGroup worker = newLoop();
    final List<Channel> channels = new CopyOnWriteArrayList<>();

    // Plain threads, because pauseWorker blocks one.
    private static EventLoopGroup newLoop() {
      return Sockets.nioEventLoop(Executors.defaultThreadFactory());
    }

    Stream<Channel> tcp() {
      return channels.stream().filter(SocketChannel.class::isInstance);
    }

    /** Blocks the worker until the returned future is completed. */
    CompletableFuture<Void> pauseWorker() {
      CompletableFuture<Void> paused = new CompletableFuture<>();
      CompletableFuture<Void> resume = new CompletableFuture<>();
      worker.execute(
          () -> {
            paused.complete(null);
            resume.orTimeout(60, TimeUnit.SECONDS).join();
          });
      paused.join();
      return resume;
    }

    @Override
    public EventLoopGroup onServer(boolean useNative) {
      return worker;
    }

    @Override
    public EventLoopGroup onServerSelect(boolean useNative) {
      return acceptor;
    }

    @Override
    public <C extends Channel> C onChannel(Class<C> type, EventLoopGroup group) {
      C channel = LoopResources.super.onChannel(type, group);
      channels.add(channel);
      return channel;
    }
  }
}
