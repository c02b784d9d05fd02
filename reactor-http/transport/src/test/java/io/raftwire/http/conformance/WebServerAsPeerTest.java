// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.raftwire.DropReason;
import io.raftwire.LinkException;
import io.raftwire.MemberId;
import io.raftwire.TransportEvent.PeerActive;
import io.raftwire.TransportEvent.PeerInactive;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.RawServer;
import io.raftwire.http.testkit.Sample;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.Warnings;
import io.raftwire.raftpb.Message;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

/** No response of a server that is not a member of the cluster counts as a member's. */
@Timeout(60)
class WebServerAsPeerTest {

  private static final MemberId PEER = MemberId.of(0x3eb);
  private static final String NO_MEMBER = "no member of this cluster responds at this URL";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "200 OK\r\nContent-Length: 8\r\n\r\nIt works",
        "200 OK\r\nTransfer-Encoding: chunked\r\n\r\n8\r\nIt works\r\n0\r\n\r\n",
        // This body never completes.
        "200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
        "202 Accepted\r\nContent-Length: 0\r\n\r\n",
        "204 No Content\r\n\r\n",
        "204 No Content\r\nX-Etcd-Cluster-ID: beef\r\n\r\n",
        "302 Found\r\nLocation: /login\r\nContent-Length: 0\r\n\r\n",
        "404 Not Found\r\nContent-Length: 0\r\n\r\n",
        "405 Not Allowed\r\nContent-Length: 0\r\n\r\n"
      })
  void thePeerStaysInactiveAndNothingCountsAsSent(String response) {
    try (Warnings warnings = new Warnings("peer " + PEER + " is inactive");
        RawServer server = RawServer.start((request, reply) -> reply.raw("HTTP/1.1 " + response));
        RaftwirePeer member = RaftwirePeer.create(1)) {
      member.start();
      member.addPeer(PEER, server.url());
      Await.until("a dial fails", () -> !member.events(PeerInactive.class).isEmpty());
      for (int i = 0; i < 10; i++) {
        assertThat(member.send(TestMessages.numbered(member.id(), PEER, i))).isTrue();
      }
      Await.until(
          "all are dropped", () -> member.records(PEER).dropped(DropReason.POST_FAILED) == 10);

      Message snapshot = Sample.snapshot(1, PEER.value(), 5);
      for (Mono<Void> transfer :
          List.of(
              member.transport().sendSnapshot(snapshot),
              member.transport().sendSnapshot(snapshot, Mono.just(Unpooled.copyLong(1))))) {
        StepVerifier.create(transfer)
            .expectErrorSatisfies(
                cause ->
                    assertThat(cause)
                        .isInstanceOf(LinkException.class)
                        .hasMessageContaining(NO_MEMBER))
            .verify(Member.WAIT);
      }

      assertThat(member.records(PEER).sent.values()).allMatch(count -> count.get() == 0);
      assertThat(member.events(PeerActive.class)).isEmpty();
      assertThat(member.events(PeerInactive.class))
          .singleElement()
          .satisfies(event -> assertThat(event.cause().detail()).contains(NO_MEMBER));
      // A proxy may respond with an error while its member starts, so that warning is deferred.
      assertThat(warnings.lines()).hasSize(response.startsWith("4") ? 0 : 1);
    }
  }
}
