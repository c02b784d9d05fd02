// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.multiplex;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.TransportEvent.PeerActive;
import io.raftwire.TransportEvent.PeerInactive;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.testkit.TestHost;
import io.raftwire.multiplex.HostPeer;
import io.raftwire.testkit.Ports;
import io.raftwire.testkit.TcpProxy;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** A link counts as up only while it leads to a host that reads it. */
@Timeout(60)
class UnreachableHostTest {

  @Test
  void theLinkIsDownWhileTheLocalPortIsBlocked() {
    Duration timeout = Duration.ofSeconds(1);
    int port = Ports.free();
    try (TcpProxy firewall = new TcpProxy(port);
        TestHost host =
            new TestHost(
                1,
                config ->
                    config
                        .linkTimeout(timeout)
                        .listenUrls(PeerUrls.of("http://127.0.0.1:" + port))
                        .advertisedUrls(PeerUrls.of(firewall.url())));
        TestHost other = new TestHost(2, config -> config.linkTimeout(timeout))) {
      HostPeer peer = host.add(other);
      TestHost.awaitConnected(peer, other.transport.addPeer(host.id, PeerUrls.of(firewall.url())));

      firewall.swallowAll();
      Await.until("the link is down", () -> !peer.isConnected());

      firewall.flow();
      TestHost.awaitConnected(peer);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"200 OK\r\nTransfer-Encoding: chunked", "204 No Content"})
  void aWebServerIsNoHost(String head) {
    MemberId id = MemberId.of(9);
    try (RawServer server =
            RawServer.start((request, reply) -> reply.raw("HTTP/1.1 " + head + "\r\n\r\n"));
        TestHost host = new TestHost(1)) {
      host.transport.addPeer(id, PeerUrls.of(server.url()));

      StepVerifier.create(
              host.transport.sendSnapshot(
                  id, TestHost.of(1, Sample.snapshot(1, 2, 5)), Flux.empty()))
          .expectErrorSatisfies(cause -> assertThat(cause).hasMessageContaining("no member"))
          .verify(TestHost.BOUND);
      Await.until("it is inactive", () -> host.hasEvent(PeerInactive.class, id));
      assertThat(host.hasEvent(PeerActive.class, id)).isFalse();
    }
  }
}
