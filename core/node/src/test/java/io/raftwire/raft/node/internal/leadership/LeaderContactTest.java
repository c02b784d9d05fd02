// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.internal.concurrent.ElasticPool;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.TestPeers;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.apply.UserCode;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.runtime.HostMemory;
import io.raftwire.raft.node.internal.runtime.RunningGroups;
import io.raftwire.raft.node.internal.session.SessionBudget;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;

/**
 * What member 1 of three concludes, with an election timeout of 1000 ms. It starts with index 1
 * committed and applied. In a script, a number lets milliseconds pass, and a message is followed by
 * the index that it states. "?" updates the contact, and gives "none" without a leader, and
 * otherwise "ready" or "lags".
 */
class LeaderContactTest {

  private final TestReplica replica = new TestReplica(1L, 2L, 3L);
  private final RaftState state = replica.state;
  private final TestPeers others = new TestPeers(replica);
  private final List<String> events = new ArrayList<>();
  private LeaderContact contact;
  private long applied = 1;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          no leader at first               | ?                                                 | none
          contact lasts for a timeout      | follow, heartbeat 1, ?, 1000, ?, 1, ?             | ready ready none
          a leader without a quorum        | follow, alone, ?, heartbeat 1, ?                  | none ready
          a leader that confirms no reads  | follow, heartbeat 0, ?                            | lags
          a forgotten leader               | follow, heartbeat 1, forget, ?                    | none
          a new term needs a new message   | follow, heartbeat 1, follow, ?                    | none
          and a new read index             | follow, heartbeat 1, follow, append 1, ?          | lags
          but is assumed to have a quorum  | follow, alone, follow, append 1, ?                | lags
          an earlier term is ignored       | follow, heartbeat 1, 900, stale, ?, 101, ?        | ready none
          a vote is no contact             | follow, heartbeat 1, 1001, vote, ?                | none
          a snapshot is                    | follow, heartbeat 1, 1001, snapshot 1, ?          | lags
          the read index expires by itself | follow, heartbeat 1, 1000, append 1, ?, 1, ?      | ready lags
          an append that commits renews it | follow, heartbeat 1, 1001, append 2, apply 2, ?   | ready
          but does not replace a heartbeat | follow, heartbeat 0, append 2, apply 2, ?         | lags
          a commit notice does             | follow, alone, notice 2, ?, apply 2, ?            | lags ready
          its own commit index counts too  | follow, heartbeat 1, committed 2, ?, apply 2, ?   | lags ready
          """)
  void aFollowerHearsItsLeader(String name, String script, String expected) {
    assertThat(play(true, script)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it is ready at the read index    | follow, heartbeat 5, apply 4, ?, apply 5, ?                              | lags ready
          or with a lag of one timeout     | follow, heartbeat 5, ?, 1000, heartbeat 9, apply 5, ?                    | lags ready
          but not with more                | follow, heartbeat 5, ?, 1001, heartbeat 9, apply 5, ?                    | lags lags
          the next index is timed afresh   | follow, heartbeat 5, ?, 1001, heartbeat 9, apply 5, ?, 1000, heartbeat 12, apply 9, ? | lags lags ready
          it stays ready for two timeouts  | follow, heartbeat 1, ?, heartbeat 5, ?, 2000, heartbeat 9, ?, 1, ?       | ready ready ready lags
          also from one index to the next  | follow, heartbeat 1, ?, heartbeat 5, ?, 1500, heartbeat 9, apply 5, ?, 2000, heartbeat 9, ? | ready ready ready ready
          a pause is no lag                | follow, heartbeat 5, ?, heartbeat 1, ?, 3000, heartbeat 9, ?             | lags ready ready
          lost contact ends the timing     | follow, heartbeat 5, ?, alone, ?, heartbeat 9, apply 5, ?                | lags none lags
          and the readiness                | follow, heartbeat 1, ?, alone, ?, heartbeat 5, ?                         | ready none lags
          """)
  void lagIsMeasuredInTime(String name, String script, String expected) {
    assertThat(play(true, script)).isEqualTo(expected);
  }

  /** "send 2" gives the read index in a heartbeat for member 2, and "!" if there is no quorum. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it needs a quorum                | lead, committed 2, ?, send 2                             | none 0!
          and an entry of its own term     | lead, recv 2, ?, send 2, committed 2, send 2             | lags 0 2
          which it has applied             | lead, recv 2, committed 2, ?, apply 2, ?                 | lags ready
          contact lasts for a timeout      | lead, recv 2, committed 2, apply 2, 1000, ?, 1, ?, send 2 | ready none 0!
          a silent member gets no index    | lead, recv 2, committed 2, send 3, recv 3, send 3        | 0 2
          the election is noted once       | lead, recv 2, committed 2, changed, send 2               | 2
          in each term                     | lead, recv 2, committed 2, lead, send 2                  | 0
          a follower leads no quorum       | follow, recv 2, recv 3, send 2                           | 0!
          """)
  void aLeaderHearsItsFollowers(String name, String script, String expected) {
    assertThat(play(true, script)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          while the leader's host is live  | follow, heartbeat 1, sleep, 9000, stall 3, ?, stall 2, ? | ready none
          for a timeout after waking       | follow, heartbeat 1, sleep, 9000, wake, 1000, ?, 1, ?    | ready none
          not in a later term              | follow, sleep, wake, lead, ?                             | none
          not for a leader without quorum  | follow, alone, sleep, ?                                  | none
          while a quorum's hosts are live  | lead, committed 2, apply 2, sleep, 9000, stall 3, ?, send 2, send 3, stall 2, ? | ready 2 0 none
          """)
  void theHostsStandInDuringSleep(String name, String script, String expected) {
    assertThat(play(true, script)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an append states the index       | follow, append 5, ?, apply 5, ?                   | lags ready
          so does a snapshot               | follow, snapshot 5, apply 4, ?, apply 5, ?        | lags ready
          a capped heartbeat lowers none   | follow, append 5, heartbeat 9, ?                  | lags
          but renews it                    | follow, append 1, 1001, ?, heartbeat 9, ?         | none ready
          a new term does lower it         | follow, append 5, follow, append 1, ?             | ready
          """)
  void aForeignLeaderSendsNoExtension(String name, String script, String expected) {
    assertThat(play(false, script)).isEqualTo(expected);
  }

  private String play(boolean extended, String script) {
    Divergence divergence = new Divergence(replica.node, state, idleApplier(), true);
    contact =
        new LeaderContact(
            replica.node, state, others.peers, others.monitor, divergence, () -> applied, extended);
    for (String step : script.split(", ", -1)) {
      String[] words = step.split(" ", 2);
      run(words[0], words.length > 1 ? Long.parseLong(words[1]) : 0);
    }
    return String.join(" ", events);
  }

  private void run(String action, long number) {
    HeartbeatExtension.Builder extension = HeartbeatExtension.newBuilder();
    switch (action) {
      case "follow" -> replica.follow();
      case "lead" -> {
        long committed = state.commitIndex;
        replica.lead();
        // Raft does not know of what a script has committed.
        state.commitIndex = committed;
        contact.leaderChanged();
      }
      case "changed" -> contact.leaderChanged();
      case "forget" -> state.leader = 0;
      case "committed" -> state.commitIndex = number;
      case "apply" -> applied = number;
      case "heartbeat" ->
          receive(message(MessageType.MsgHeartbeat, 1), extension.setReadIndex(number));
      case "alone" -> receive(message(MessageType.MsgHeartbeat, 1), extension.setNoQuorum(true));
      case "stale" ->
          receive(message(MessageType.MsgHeartbeat, 1).setTerm(state.term - 1), extension);
      case "notice" ->
          receive(message(MessageType.MsgHeartbeat, number).setReject(true), extension);
      case "append" -> receive(message(MessageType.MsgApp, number), extension);
      case "vote" -> receive(message(MessageType.MsgVote, 0), extension);
      case "snapshot" -> {
        Message.Builder snapshot = message(MessageType.MsgSnap, 0);
        snapshot.getSnapshotBuilder().getMetadataBuilder().setIndex(number);
        receive(snapshot, extension);
      }
      case "recv" -> others.peers.contact(number, replica.nanoTime());
      case "stall" -> others.stall(number);
      case "sleep", "wake" -> contact.setAsleep(action.equals("sleep"));
      case "send" -> {
        contact.describe(number, extension);
        events.add(extension.getReadIndex() + (extension.getNoQuorum() ? "!" : ""));
      }
      case "?" -> {
        boolean hasLeader = contact.hasLeader();
        contact.update(hasLeader);
        assertThat(hasLeader || !contact.isCaughtUp()).as("ready only with a leader").isTrue();
        events.add(!hasLeader ? "none" : contact.isCaughtUp() ? "ready" : "lags");
      }
      default -> replica.advance(Long.parseLong(action));
    }
  }

  private Message.Builder message(MessageType type, long commit) {
    return Message.newBuilder()
        .setType(type)
        .setFrom(state.leader)
        .setTerm(state.term)
        .setCommit(commit);
  }

  private void receive(Message.Builder message, HeartbeatExtension.Builder extension) {
    contact.received(message.build(), extension.build(), replica.nanoTime());
  }

  // Divergence only asks it for its position.
  private Applier<Long, Long> idleApplier() {
    @SuppressWarnings("unchecked") // It is never called.
    StateMachine<Long, Long> machine = NodeContexts.unused(StateMachine.class);
    HostMemory memory = new HostMemory(replica.node.settings(), () -> 1);
    return new Applier<>(
        replica.node,
        new Applier.Threads(
            replica
                .node
                .settings()
                .environment()
                .newPool(
                    Environment.Pool.APPLY,
                    new ElasticPool.Limits(1, 1, Duration.ofDays(1), Duration.ofDays(1))),
            Runnable::run,
            Runnable::run),
        new SessionBudget(replica.node, memory, new LogLimiter()),
        new RunningGroups().pace(),
        true,
        new UserCode<>(machine, Codec.LONG, Codec.LONG),
        Mono.never(),
        Throwable::printStackTrace);
  }
}
