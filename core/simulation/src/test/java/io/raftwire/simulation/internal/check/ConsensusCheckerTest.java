// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.network.Network;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConsensusCheckerTest {

  private static final MemberId ID = MemberId.of(1);
  private static final Members ONE =
      new Members(Map.of(ID, Member.of(ID, Network.urls(ID, 2380), true)), Set.of());

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private final ConsensusChecker consensus = new ConsensusChecker(loop);

  @Test
  void findsTwoLeadersInATerm() {
    send(MessageType.MsgApp, 1, 2, 5);
    send(MessageType.MsgApp, 2, 1, 6);
    assertThat(loop.failed()).isFalse();

    send(MessageType.MsgHeartbeat, 3, 2, 5);
    assertViolation("two leaders");
  }

  @Test
  void findsASecondVote() {
    send(MessageType.MsgVoteResp, 1, 2, 5);
    send(MessageType.MsgVoteResp, 1, 2, 5);
    assertThat(loop.failed()).isFalse();

    send(MessageType.MsgVoteResp, 1, 3, 5);
    assertViolation("voted twice");
  }

  @Test
  void aVoteRequestIsTheCandidatesOwnVote() {
    send(MessageType.MsgVote, 1, 2, 5);
    send(MessageType.MsgVoteResp, 1, 3, 5);
    assertViolation("voted twice");
  }

  @Test
  void findsACampaignDuringAPromise() {
    Message.Builder response =
        Message.newBuilder().setType(MessageType.MsgHeartbeatResp).setFrom(1).setTerm(5);
    consensus.sent(response.build(), 800);
    loop.run(800);
    send(MessageType.MsgPreVote, 1, 2, 6);
    assertThat(loop.failed()).isFalse();

    consensus.sent(response.build(), 800);
    loop.run(400);
    send(MessageType.MsgVote, 1, 2, 6);
    assertViolation("campaigned during the lease");
  }

  @Test
  void findsDifferentConfigurations() {
    consensus.configured("a", 1, Members.NONE);
    consensus.configured("b", 1, ONE);
    assertViolation("replicas disagree");
  }

  @Test
  void findsADefiniteFailureThatTookEffect() {
    consensus.requested(List.of(), List.of(ID), 1);
    consensus.configured("a", 1, ONE);
    assertThat(loop.failed()).isFalse();

    consensus.requested(List.of(), List.of(ID), -1);
    assertViolation("failed definitely");
  }

  private void send(MessageType type, long from, long to, long term) {
    consensus.sent(
        Message.newBuilder().setType(type).setFrom(from).setTo(to).setTerm(term).build(), 0);
  }

  private void assertViolation(String message) {
    assertThat(loop.report().violations()).singleElement().asString().contains(message);
  }
}
