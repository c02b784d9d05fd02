// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.queue;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftwire.PeerChannel;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.http.testkit.Member;
import io.raftwire.http.testkit.Recording;
import io.raftwire.http.testkit.Sample;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.test.subscriber.TestSubscriber;

/** Proposals that share a stream with other messages. */
@Timeout(value = 60, unit = TimeUnit.SECONDS)
class ProposalsTest {

  private static final Duration WAIT = Duration.ofSeconds(15);

  @Test
  void acceptedProposalsDoNotBlockTheirStream() {
    AtomicInteger taken = new AtomicInteger();
    Recording recording = new Recording();
    try (Member one = Member.start(1, config -> config.recorder(recording));
        Member two = Member.create(2, config -> config)) {
      two.transport()
          .deliveries(Selection.PROPOSALS)
          .subscribe(proposal -> taken.incrementAndGet());
      two.transport().inbound().subscribe(TestSubscriber.builder().initialRequest(0).build());
      two.started();
      one.addPeers(two);
      two.addPeers(one);
      // A peer is active before both streams are open. Until then, messages take the pipeline,
      // whose four requests would wait for the subscriber that requests nothing.
      await().atMost(WAIT).until(() -> recording.outgoingStreams(two.id()) == 2);
      Message proposal =
          Sample.message(MessageType.MsgProp, 1, 2, 0).toBuilder()
              .addEntries(Entry.newBuilder().setData(ByteString.copyFrom(new byte[1024])))
              .build();
      // Three times the number of queued bytes at which a stream stops being read.
      int sent = 0;
      for (int i = 0; i < 3000; i++) {
        sent += one.transport().offer(proposal).queued() ? 1 : 0;
        if (i % 10 == 0) {
          one.transport().offer(Sample.message(MessageType.MsgAppResp, 1, 2, i));
        }
      }
      int expected = sent;
      await().atMost(WAIT).until(() -> taken.get() == expected);
      // On the message stream, they would hold up the responses to the leader.
      await().atMost(WAIT).until(() -> recording.sent(PeerChannel.MSGAPP) == expected);
    }
  }
}
