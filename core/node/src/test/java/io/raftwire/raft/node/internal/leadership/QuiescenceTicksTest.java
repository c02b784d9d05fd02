// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.node.internal.TestPeers;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.HeartbeatExtension;
import io.raftwire.raft.node.internal.proto.QuiescenceSignal;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The ticks that {@link Quiescence} counts, skips and credits on member 1 of three. In a script, a
 * number lets milliseconds pass, and a tick takes no time. "tick 3" gives one character per tick:
 * "c" if the replica calls its peers, "o" if it offers to sleep, "z" if it sleeps, and otherwise a
 * dot. "timer" gives the number of ticks after which Raft campaigns, which is 10 after a heartbeat.
 */
class QuiescenceTicksTest implements Quiescence.Replica {

  private final List<String> events = new ArrayList<>();
  private TestReplica replica;
  private RaftState state;
  private TestPeers others;
  private Quiescence quiescence;
  private boolean busy;
  private boolean asleep;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it calls at every third tick    | tick 7                                              | ..c..c.
          a heartbeat restarts the count  | follow, tick 2, heartbeat, tick 3                   | .. ..c
          so does an append               | follow, tick 2, append, tick 3                      | .. ..c
          a pre-vote does not             | follow, tick 2, prevote, tick 3                     | .. c..
          an offer stops the ticks        | follow, offer, tick 4                               | zzzz
          once woken, it calls at once    | follow, offer, wake, tick 4                         | c..c
          unless its leader has woken it  | follow, offer, heartbeat, tick 3                    | ..c
          a busy follower stays awake     | follow, tick 2, busy, offer, tick 3                 | .. ..c
          so does one that lags           | follow, offer 1, tick 3                             | ..c
          or whose leader's host stalls   | follow, stall 2, offer, tick 3                      | ..c
          a former leader stops offering  | lead, tick 3, follow, tick 3                        | ..o ..c
          """)
  void aFollowerCalls(String name, String script, String expected) {
    assertThat(play(10, true, true, script)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it offers after two idle ticks  | lead, tick 5                                        | ..ooo
          a commit restarts the count     | lead, tick 2, commit, tick 3                        | .. ..o
          and withdraws an offer          | lead, tick 3, commit, tick 3                        | ..o ..o
          an uncommitted entry delays it  | lead, propose, tick 4                               | ....
          so does a transfer              | lead, transfer, tick 4                              | ....
          ticks count while it is busy    | lead, busy, tick 5, idle, tick 1                    | ..... o
          it sleeps once all agree        | lead, tick 3, agree 2, tick 1, agree 3, tick 2      | ..o o zz
          it waits for a silent member    | lead, tick 3, agree 2, 1000, tick 1, 1, tick 1      | ..o o z
          but never sleeps alone          | lead, tick 3, 1001, tick 2                          | ..o oo
          an early agreement is void      | lead, tick 2, agree 2, agree 3, tick 2              | .. oo
          so is one before a commit       | lead, tick 3, agree 2, agree 3, commit, tick 4      | ..o ..oo
          or before a restart of the host | lead, tick 3, agree 2, agree 3, restart 3, tick 1   | ..o o
          or before a plain response      | lead, tick 3, agree 2, agree 3, respond 3, tick 1   | ..o o
          waking restarts the count       | lead, sleep, wake, tick 3                           | .oo
          a withdrawn offer does not      | lead, tick 3, agree 2, agree 3, wake, tick 1        | ..o o
          a call gets a heartbeat         | lead, sleep, call 3, tick 1                         | heartbeat>3 z
          it sleeps on with a quorum      | lead, sleep, stall 3, check, tick 1, stall 2, check, tick 1 | z .
          sleep counts as contact         | lead, sleep, 5000, stall 3, wake, active 2, active 3 | true false
          """)
  void aLeaderFallsAsleep(String name, String script, String expected) {
    assertThat(play(10, true, true, script)).isEqualTo(expected);
  }

  /** A lease is safe only if no election timer is ahead of time. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          nothing for less than a tick    | follow, offer, 99, stall 2, check, leader, timer    | 0 10
          one tick                        | follow, offer, 100, stall 2, check, timer           | 9
          only whole ticks                | follow, offer, 899, stall 2, check, timer           | 2
          the most that it gets           | follow, offer, 900, stall 2, check, timer           | 1
          never a whole election timeout  | follow, offer, 60000, stall 2, check, timer         | 1
          only since the last offer       | follow, offer, 500, offer, 200, stall 2, check, timer | 8
          only once                       | follow, offer, 300, stall 2, check, check, wake, timer | 7
          also when a request wakes it    | follow, offer, 300, stall 2, wake, leader, timer    | 0 7
          nothing while the host is live  | follow, offer, 300, wake, leader, timer             | 2 10
          or after its restart            | follow, offer, 300, restart 2, check, leader, tick 1, timer | 2 c 10
          or in the sweep                 | follow, offer, 300, check, tick 1, sweep, tick 1, timer | z c 10
          after the leader's farewell     | follow, offer, 300, farewell 2, leader, tick 1, timer | 0 c 7
          after the leader's call         | follow, offer, 300, call 2, leader, timer           | 0 7
          not after another member's      | follow, offer, 300, farewell 3, call 3, tick 1, timer | z 10
          not if it was awake             | follow, 300, stall 2, check, farewell 2, leader, timer | 2 10
          """)
  void aFollowerIsCreditedTheTicksThatItHasSlept(String name, String script, String expected) {
    assertThat(play(10, true, true, script)).isEqualTo(expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a short timeout calls sooner    | 4  | true  | true  | tick 4                            | .c.c
          five ticks are not short        | 5  | true  | true  | tick 4                            | ..c.
          the timeout limits the credit   | 5  | true  | true  | follow, offer, 900, stall 2, check, timer | 1
          without sleep, it still calls   | 10 | false | true  | follow, offer, tick 3             | ..c
          and makes no offer              | 10 | false | true  | lead, tick 4                      | ....
          it calls no foreign member      | 10 | false | false | follow, tick 4                    | ....
          """)
  void settings(
      String name,
      int electionTicks,
      boolean enabled,
      boolean calls,
      String script,
      String expected) {
    assertThat(play(electionTicks, enabled, calls, script)).isEqualTo(expected);
  }

  private String play(int electionTicks, boolean enabled, boolean calls, String script) {
    replica = new TestReplica(electionTicks, enabled, 1L, 2L, 3L);
    state = replica.state;
    others = new TestPeers(replica);
    quiescence = new Quiescence(replica.node, calls, others.monitor, state, others.peers, this);
    for (String step : script.split(", ", -1)) {
      String[] words = step.split(" ", 2);
      run(words[0], words.length > 1 ? Long.parseLong(words[1]) : 0);
      replica.process();
    }
    return String.join(" ", events);
  }

  private void run(String action, long number) {
    switch (action) {
      case "follow" -> replica.follow();
      case "lead" -> {
        replica.lead();
        acknowledge();
      }
      case "propose" -> state.raft.propose(ByteString.copyFromUtf8("command"));
      case "commit" -> {
        run("propose", 0);
        replica.process();
        acknowledge();
      }
      case "transfer" -> state.raft.transferLeadership(2);
      case "busy", "idle" -> busy = action.equals("busy");
      case "heartbeat" -> admit(message(MessageType.MsgHeartbeat, state.leader), false);
      case "append" -> admit(message(MessageType.MsgApp, state.leader), false);
      case "prevote" -> admit(message(MessageType.MsgPreVote, 3), false);
      case "offer" -> {
        // The number is how far the leader's commit index is ahead.
        long commit = state.commitIndex + number;
        admit(message(MessageType.MsgHeartbeat, state.leader).setCommit(commit), true);
      }
      case "agree" -> admit(message(MessageType.MsgHeartbeatResp, number), true);
      case "respond" -> admit(message(MessageType.MsgHeartbeatResp, number), false);
      case "sleep" -> {
        ticks(3);
        run("agree", 2);
        run("agree", 3);
        assertThat(ticks(1)).isEqualTo("z");
      }
      case "call" -> quiescence.signalled(number, state.term, QuiescenceSignal.CALL);
      case "farewell" -> quiescence.signalled(number, state.term, QuiescenceSignal.FAREWELL);
      case "stall" -> others.stall(number);
      case "restart" -> others.restart(number);
      case "check", "sweep" -> quiescence.check(action.equals("sweep"));
      case "wake" -> quiescence.wake();
      case "tick" -> events.add(ticks(number));
      case "leader" -> events.add(String.valueOf(state.leader));
      case "active" -> events.add(String.valueOf(others.peers.isActive(MemberId.of(number))));
      case "timer" -> events.add(String.valueOf(ticksToCampaign()));
      default -> replica.advance(Long.parseLong(action));
    }
  }

  private void acknowledge() {
    for (long member = 2; member <= 3; member++) {
      others.peers.contact(member, replica.nanoTime());
      replica.receive(MessageType.MsgAppResp, member, state.term, replica.storage.lastIndex());
    }
  }

  private Message.Builder message(MessageType type, long from) {
    return Message.newBuilder()
        .setType(type)
        .setFrom(from)
        .setTo(1)
        .setTerm(state.term)
        .setCommit(state.commitIndex);
  }

  private void admit(Message.Builder message, boolean marked) {
    quiescence.admit(message.build(), HeartbeatExtension.newBuilder().setQuiescent(marked).build());
  }

  private String ticks(long count) {
    StringBuilder result = new StringBuilder();
    for (long i = 0; i < count; i++) {
      others.sent.clear();
      boolean awake = quiescence.tick();
      assertThat(awake).isNotEqualTo(asleep);
      if (!others.sent.isEmpty()) {
        assertThat(others.sent).extracting(Message::getTo).containsExactly(2L, 3L);
        result.append('c');
      } else if (quiescence.marks(message(MessageType.MsgHeartbeat, 1).build()) && awake) {
        result.append('o');
      } else {
        result.append(awake ? '.' : 'z');
      }
    }
    return result.toString();
  }

  private int ticksToCampaign() {
    int ticks = 0;
    for (; state.role == RaftRole.FOLLOWER && ticks < 100; ticks++) {
      state.raft.tick();
      replica.process();
    }
    return ticks;
  }

  @Override
  public boolean isIdle() {
    return !busy;
  }

  @Override
  public void sendHeartbeat(Message heartbeat) {
    events.add("heartbeat>" + heartbeat.getTo());
  }

  @Override
  public void setAsleep(boolean now) {
    asleep = now;
  }
}
