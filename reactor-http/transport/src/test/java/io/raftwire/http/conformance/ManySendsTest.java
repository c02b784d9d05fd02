// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.Peer;
import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Message;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Many sends wait for a peer, whose lanes change while its streams connect. */
@Timeout(60)
class ManySendsTest {

  private static final int SENDS = 10_000;

  @Test
  void allArriveOnceThePeerConnects() {
    try (Member one = Member.start(1, c -> c.linkTimeout(Member.PATIENT_LINK_TIMEOUT));
        Member two = Member.start(2, c -> c.linkTimeout(Member.PATIENT_LINK_TIMEOUT))) {
      Peer peer = one.addPeers(two).transport().peer(two.id());
      CompletableFuture<Void> sent =
          Flux.range(0, SENDS)
              .flatMap(n -> peer.send(Mono.just(Sample.append(1, 2, n, n % 512))), SENDS)
              .then()
              .toFuture();
      assertThat(sent).isNotDone();

      two.addPeers(one);

      sent.join();
      Await.until("all have arrived", () -> two.inbound().size() == SENDS);
      assertThat(two.inbound().stream().map(Message::getIndex).sorted().toList())
          .isEqualTo(LongStream.range(0, SENDS).boxed().toList());
    }
  }
}
