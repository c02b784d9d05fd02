// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.http.testkit.Await;
import io.raftwire.http.testkit.GoPeer;
import io.raftwire.http.testkit.RaftwirePeer;
import io.raftwire.http.testkit.TestMessages;
import io.raftwire.http.testkit.TestPeer;
import io.raftwire.raftpb.Message;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Etcd's own transport on the left, Raftwire on the right. */
@Tag("interop")
class GoRaftwireTest extends TransportConformanceTest {

  @Override
  TestPeer newLeft(TestPeer.Spec spec) {
    return new GoPeer(spec);
  }

  @Override
  TestPeer newRight(TestPeer.Spec spec) {
    return new RaftwirePeer(spec, RaftwirePeer::besideEtcd);
  }

  /**
   * A difference: rafthttp encodes every MsgApp whose index and terms match as only its entries and
   * commit index, ignoring other fields, and assumes consecutive entries. Raft's own messages meet
   * both assumptions. Raftwire rejects a compact frame with a gap.
   */
  @Override
  boolean usesCompactFramesOnlyWhenLossless() {
    return false;
  }

  /**
   * A difference: rafthttp closes a stream that is not read for five seconds, even though the
   * reader sends keepalives. Raftwire does not treat that as a link failure: the streams reconnect,
   * and the Go member reports the loss of the messages it had not yet written.
   */
  @Test
  void aGoWriterTimesOutOnAPausedReader() {
    TestPeer go = left();
    TestPeer resting = right();
    resting.pauseReading();
    AtomicInteger number = new AtomicInteger();
    long before = go.unreachableReports();
    Await.until(
        "it gives up",
        Duration.ofSeconds(30),
        () -> {
          for (int i = 0; i < 20; i++) {
            go.send(TestMessages.bulk(go.id(), resting.id(), number.incrementAndGet(), 60_000));
          }
          return go.unreachableReports() > before;
        });
    resting.resumeReading();
    Await.until(
        "it gets through again",
        () -> {
          go.send(TestMessages.numbered(go.id(), resting.id(), number.incrementAndGet()));
          return resting.received().stream().anyMatch(m -> m.getIndex() == number.get());
        });
    awaitConnected();
    assertThat(resting.received().stream().map(Message::getIndex)).doesNotHaveDuplicates();
  }
}
