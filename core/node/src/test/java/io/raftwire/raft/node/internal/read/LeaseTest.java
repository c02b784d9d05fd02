// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A follower promises 800 ms, so a lease lasts for 700 ms. The member is in term 5. */
class LeaseTest {

  private static final HeartbeatExtension NONE = HeartbeatExtension.getDefaultInstance();

  private static final long PROMISE = TimeUnit.MILLISECONDS.toNanos(800);

  private final TestReplica replica = new TestReplica();
  private final RaftState state = replica.state;

  private Lease start(boolean restarted) {
    state.term = 5;
    return new Lease(replica.node, PROMISE, state, restarted ? PROMISE : 0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # received   | term | ms later | request    | transfer | admitted
          MsgHeartbeat | 5    | 799      | MsgVote    | false    | false
          MsgHeartbeat | 5    | 800      | MsgVote    | false    | true
          MsgHeartbeat | 5    | 0        | MsgPreVote | false    | false
          MsgApp       | 5    | 799      | MsgPreVote | false    | false
          MsgApp       | 6    | 799      | MsgVote    | false    | false
          MsgApp       | 4    | 0        | MsgVote    | false    | true
          MsgAppResp   | 5    | 0        | MsgVote    | false    | true
          MsgHeartbeat | 5    | 0        | MsgVote    | true     | true
          MsgHeartbeat | 5    | 0        | MsgApp     | false    | true
          MsgHeartbeat | 5    | 799      | MsgPreVoteResp | false | false
          MsgHeartbeat | 5    | 800      | MsgPreVoteResp | false | true
          """)
  void aFollowerGrantsNoVoteDuringItsPromise(
      MessageType received,
      long term,
      long millis,
      MessageType request,
      boolean transfer,
      boolean admitted) {
    Lease lease = start(false);
    assertThat(lease.admit(message(received, term, false), NONE, replica.nanoTime())).isTrue();
    replica.advance(millis);

    assertThat(lease.admit(message(request, 7, transfer), NONE, replica.nanoTime()))
        .isEqualTo(admitted);
  }

  @ParameterizedTest
  @CsvSource({"false, 0, true", "true, 0, false", "true, 799, false", "true, 800, true"})
  void aRestartCountsAsAPromise(boolean restarted, long millis, boolean admitted) {
    Lease lease = start(restarted);
    replica.advance(millis);

    assertThat(lease.admit(message(MessageType.MsgVote, 7, false), NONE, replica.nanoTime()))
        .isEqualTo(admitted);
  }

  @Test
  void aLongerPromiseOfAnEarlierStartOutlastsTheLeadersMessages() {
    state.term = 5;
    Lease lease = new Lease(replica.node, PROMISE, state, 10 * PROMISE);
    assertThat(lease.admit(message(MessageType.MsgHeartbeat, 5, false), NONE, replica.nanoTime()))
        .isTrue();

    replica.advance(7999);
    assertThat(lease.isPromised()).isTrue();
    replica.advance(1);
    assertThat(lease.isPromised()).isFalse();
  }

  /** A number in the script is a pause in milliseconds. "short" reports a promise of 80 ms. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          request                                    | false
          request confirm                            | true
          request confirm 699                        | true
          request confirm 700                        | false
          # The lease begins with the request, not with its confirmation.
          request 600 confirm 99                     | true
          request 600 confirm 100                    | false
          request confirm 600 request confirm 600    | true
          request short confirm 69                   | true
          request short confirm 70                   | false
          request short long confirm 70              | false
          short reelect request long confirm 699     | true
          request silent confirm                     | false
          request confirm depose                     | false
          request confirm reelect                    | false
          request reelect confirm                    | false
          request confirm revoke                     | false
          revoke request confirm                     | false
          revoke reelect request confirm             | true
          request confirm reset                      | false
          request reset confirm                      | false
          request confirm reset 1 request confirm    | true
          """)
  void aLeaderHoldsTheLease(String script, boolean held) {
    assertThat(run(script).isHeld()).isEqualTo(held);
  }

  @ParameterizedTest
  @CsvSource({"request confirm 350, false", "request confirm 351, true"})
  void aLeaseIsRenewedAfterHalfOfItsDuration(String script, boolean expiresSoon) {
    assertThat(run(script).expiresSoon()).isEqualTo(expiresSoon);
  }

  private Lease run(String script) {
    Lease lease = start(false);
    state.role = RaftRole.LEADER;
    replica.advance(1);
    long term = 0;
    long requestedAt = 0;
    for (String step : script.split(" ", -1)) {
      switch (step) {
        case "request" -> {
          term = state.term;
          requestedAt = replica.nanoTime();
        }
        case "confirm" -> lease.confirmed(term, requestedAt);
        case "short" -> respond(lease, PROMISE / 10);
        case "long" -> respond(lease, PROMISE * 10);
        case "silent" -> respond(lease, 0);
        case "depose" -> state.role = RaftRole.FOLLOWER;
        case "reelect" -> state.term++;
        case "revoke" -> lease.revoke();
        case "reset" -> lease.reset();
        default -> replica.advance(Long.parseLong(step));
      }
    }
    return lease;
  }

  private void respond(Lease leader, long promiseNanos) {
    Message response =
        message(MessageType.MsgHeartbeatResp, state.term, false).toBuilder()
            .setContext(ByteString.copyFrom(new byte[Long.BYTES]))
            .build();
    Lease follower = new Lease(replica.node, promiseNanos, state, 0);
    HeartbeatExtension.Builder extension = HeartbeatExtension.newBuilder();
    follower.describe(response, extension);
    assertThat(leader.admit(response, extension.build(), replica.nanoTime())).isTrue();
  }

  private static Message message(MessageType type, long term, boolean transfer) {
    return Message.newBuilder()
        .setType(type)
        .setTerm(term)
        .setContext(ByteString.copyFromUtf8(transfer ? "CampaignTransfer" : ""))
        .build();
  }
}
