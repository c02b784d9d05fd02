// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.UnixOperatingSystemMXBean;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.SendOutcome;
import io.raftwire.TransportStoppedException;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.Sockets;
import io.raftwire.http.testkit.TestMessages;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** Starting and stopping. */
@Timeout(60)
class LifecycleTest {

  private static List<String> threads(String prefix) {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith(prefix))
        .toList();
  }

  @Test
  void stoppingLeavesNoThreadAndNoSocket() throws IOException {
    // A stop that waited for one of these timeouts would exceed the bound of RaftwirePeer.stop.
    Duration never = Duration.ofHours(1);
    RaftwirePeer one =
        new RaftwirePeer(0x51, config -> config.linkTimeout(never).drainTimeout(never));
    RaftwirePeer other = RaftwirePeer.create(0x52);
    RaftwirePeer.join(one, other);
    one.send(TestMessages.numbered(one.id(), other.id(), 1));
    Await.until("traffic", () -> other.receivedCount() == 1);
    assertThat(threads("raftwire-51")).isNotEmpty();
    one.stop();
    Await.until("its threads are gone", () -> threads("raftwire-51").isEmpty());
    assertThat(Sockets.established(one.port())).isZero();
    try (ServerSocket again = new ServerSocket(one.port(), 1, InetAddress.getLoopbackAddress())) {
      assertThat(again.isBound()).isTrue();
    }
    // The other member saw the streams close cleanly, and keeps running.
    Await.until(
        "the other noticed",
        () ->
            other.records(one.id()).open(PeerChannel.MESSAGE, Direction.RECEIVE) == 0
                && other.records(one.id()).open(PeerChannel.MSGAPP, Direction.RECEIVE) == 0);
    assertThat(other.records(one.id()).closedFor(PeerChannel.MESSAGE, Direction.RECEIVE))
        .containsExactly(Reason.CLOSED_BY_PEER);
    Await.until("its outgoing streams have closed too", () -> other.activePeers() == 0);
    other.stop();
    Await.until("its threads are gone", () -> threads("raftwire-52").isEmpty());
  }

  @Test
  void startingAndStoppingIsDoneOnce() {
    RaftwirePeer peer = RaftwirePeer.create(0x53);
    assertThat(peer.offer(TestMessages.numbered(peer.id(), peer.id(), 1)))
        .isEqualTo(SendOutcome.STOPPED);
    Mono<Void> start = peer.transport().start();
    start.block();
    start.block();
    peer.transport().start().block();
    StepVerifier.create(peer.transport().events().then())
        .then(
            () -> {
              peer.stop();
              peer.stop();
            })
        .expectComplete()
        .verify(Member.WAIT);
    assertThat(peer.offer(TestMessages.numbered(peer.id(), peer.id(), 1)))
        .isEqualTo(SendOutcome.STOPPED);
    StepVerifier.create(peer.transport().inbound().then()).expectComplete().verify(Member.WAIT);
    StepVerifier.create(peer.transport().deliveries(Selection.PROPOSALS).then())
        .expectComplete()
        .verify(Member.WAIT);
  }

  @Test
  void aStoppedTransportDoesNotStart() {
    RaftwirePeer peer = RaftwirePeer.create(0x54);
    peer.stop();
    assertThatThrownBy(peer::start).isInstanceOf(TransportStoppedException.class);
    Await.until("no thread", () -> threads("raftwire-54").isEmpty());
  }

  @Test
  void aTransportThatCannotListenLeavesNothingOpen() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String url = "http://127.0.0.1:" + taken.getLocalPort();
      RaftwirePeer peer = new RaftwirePeer(0x55, config -> config.listenUrls(PeerUrls.of(url)));
      assertThatThrownBy(peer::start).hasMessageContaining("cannot listen on " + url);
      Await.until("no thread", () -> threads("raftwire-55").isEmpty());
      peer.stop();
    }
  }

  @Test
  void repeatedStartAndStopLeaksNothing() {
    RaftwirePeer anchor = RaftwirePeer.create(0x56);
    anchor.start();
    long files = 0;
    int threads = 0;
    for (int i = 0; i < 15; i++) {
      RaftwirePeer peer = RaftwirePeer.create(0x57);
      peer.start();
      anchor.addPeer(peer.id(), peer.url());
      peer.addPeer(anchor.id(), anchor.url());
      Await.until("connected", () -> peer.connected(anchor.id()));
      peer.send(TestMessages.numbered(peer.id(), anchor.id(), i));
      int expected = i + 1;
      Await.until("traffic", () -> anchor.receivedCount() == expected);
      peer.stop();
      anchor.transport().removePeer(peer.id());
      if (i == 4) {
        files = openFiles();
        threads = Thread.activeCount();
      }
    }
    long filesBefore = files;
    int threadsBefore = threads;
    Await.until("no more open files", () -> openFiles() <= filesBefore + 4);
    Await.until("no more threads", () -> Thread.activeCount() <= threadsBefore + 2);
    anchor.stop();
  }

  private static long openFiles() {
    // Windows has no such count, so only the threads are checked there.
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getOpenFileDescriptorCount()
        : 0;
  }
}
