// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.apply.SessionCommand;
import io.raftwire.raft.node.internal.cluster.ClusterMode;
import io.raftwire.raft.node.internal.cluster.ProposalDelivery;
import io.raftwire.raft.node.internal.proto.ProposalCheck;
import io.raftwire.raft.node.internal.state.RaftState;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.Request;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The proposals of a follower, on the real algorithm and a manual clock. */
class ProposalsTest {

  private long now;
  private long probedAt;
  private final NodeContext node = NodeContexts.withClock(() -> now);
  private final List<String> events = new ArrayList<>();
  private final Map<String, Proposal> byName = new HashMap<>();
  private final Map<String, Request<Object>> requests = new HashMap<>();
  private final Map<String, Message> messages = new HashMap<>();
  private final Map<String, Entry> entries = new HashMap<>();
  private Runnable finishSearch = () -> {};

  /**
   * The events are the entries that were sent, as "a#sequence/floor", and the outcomes of attempts.
   * A question mark means indeterminate. "wait" lets an election timeout pass, and ticks. "respond"
   * returns the last probe, with the last index of the leader.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it waits for a leader        | AT_LEAST_ONCE | propose a, wait                                | ''
          it succeeds                  | AT_LEAST_ONCE | leader, propose a, commit a, wait              | a#1/1 a=ok
          the floor is the oldest      | AT_LEAST_ONCE | leader, propose a, propose b, commit a, propose c | a#1/1 b#2/1 a=ok c#3/2
          a new leader gets it again   | AT_LEAST_ONCE | leader, propose a, leader                      | a#1/1 a#1/1
          a late one is not sent again | AT_LEAST_ONCE | leader, propose a, wait, wait, wait, commit a  | a#1/1 probe probe probe a=ok
          a probe shows the loss       | AT_LEAST_ONCE | leader, propose a, wait, propose b, respond 1  | a#1/1 probe b#2/1 lost a#1/1
          the leader may have it       | AT_LEAST_ONCE | leader, propose a, wait, respond 2, wait, commit a | a#1/1 probe probe a=ok
          a lost one waits for a retry | AT_LEAST_ONCE | leader, propose a, timeout a, wait, respond 1, wait, propose a | a#1/1 a=TIMEOUT? probe lost a#1/1
          an unsent one is never sent  | AT_LEAST_ONCE | propose a, timeout a, leader, wait             | a=TIMEOUT
          a dormant one is not sent    | AT_LEAST_ONCE | leader, propose a, timeout a, wait, leader     | a#1/1 a=TIMEOUT? probe
          a retry keeps its number     | AT_LEAST_ONCE | leader, propose a, timeout a, wait, propose a, commit a | a#1/1 a=TIMEOUT? probe a=ok
          a retry gets a late result   | AT_LEAST_ONCE | leader, propose a, timeout a, wait, commit a, propose a | a#1/1 a=TIMEOUT? probe a=ok
          the floor decides a lost one | AT_LEAST_ONCE | leader, propose a, timeout a, wait, propose b, commit b, propose c, commit c, propose a | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/3 c=ok a=TIMEOUT
          a search holds the floor     | AT_LEAST_ONCE | leader, propose a, timeout a, wait, snapshot, propose b, commit b, propose c, commit c, searched, propose d | a#1/1 a=TIMEOUT? probe b#2/1 b=ok c#3/1 c=ok d#4/4
          a retry is queued once       | AT_LEAST_ONCE | leader, propose a, drop a, timeout a, retry a  | a#1/1 a=TIMEOUT? a#1/1
          it is sent once              | AT_MOST_ONCE  | leader, propose a, wait, wait, commit a        | a#1/1 a=ok
          a new term fails it          | AT_MOST_ONCE  | leader, propose a, leader, term                | a#1/1 a=LEADER_CHANGED?
          a new leader may commit it   | AT_MOST_ONCE  | leader, propose a, leader, commit a, term      | a#1/1 a=ok
          a retry only waits           | AT_MOST_ONCE  | leader, propose a, timeout a, wait, propose a, commit a | a#1/1 a=TIMEOUT? a=ok
          a retry sees the new term    | AT_MOST_ONCE  | leader, propose a, timeout a, wait, leader, term, propose a | a#1/1 a=TIMEOUT? a=LEADER_CHANGED?
          a dropped one was not sent   | AT_MOST_ONCE  | leader, propose a, drop a, wait                | a#1/1 a#1/1
          """)
  void script(String name, ProposalDelivery delivery, String script, String expected) {
    RaftState state = follower();
    ClusterMode mode =
        new ClusterMode() {
          @Override
          public ProposalDelivery delivery() {
            return delivery;
          }
        };
    Proposals.LeaderLink link =
        new Proposals.LeaderLink() {
          @Override
          public void check(ProposalCheck check) {
            probedAt = check.getSentNanos();
            events.add("probe");
          }

          @Override
          public void lost(int bytes) {
            events.add("lost");
          }
        };
    Proposals proposals =
        new Proposals(
            node,
            mode,
            state,
            () -> 1,
            () -> 0,
            new LinkWindows(1 << 20).share(() -> {}),
            List::of,
            link,
            new LogLimiter());

    for (String step : script.split(", ", -1)) {
      String[] words = step.split(" ", 2);
      run(proposals, state, words[0], words[words.length - 1]);
      proposals.send();
      drain(state);
    }

    assertThat(String.join(" ", events)).isEqualTo(expected);
  }

  private void run(Proposals proposals, RaftState state, String action, String name) {
    switch (action) {
      case "leader" -> {
        state.raft.step(
            Message.newBuilder()
                .setType(MessageType.MsgHeartbeat)
                .setFrom(state.leader == 2 ? 3 : 2)
                .setTo(1)
                .setTerm(state.term + 1)
                .build());
        drain(state);
        proposals.leaderChanged();
      }
      case "term" -> {
        state.dispatchedTerm = state.term;
        proposals.reachedTerm(state.term);
      }
      case "propose" -> {
        Request<Object> request =
            new Request<>(
                (result, failure) ->
                    events.add(
                        failure instanceof RequestException e
                            ? name + "=" + e.reason() + (e.isIndeterminate() ? "?" : "")
                            : name + "=" + result),
                Runnable::run,
                null,
                0);
        requests.put(name, request);
        Proposal proposal =
            byName.computeIfAbsent(name, key -> Proposal.unordered(ByteString.EMPTY, null, 0));
        proposals.add(request, proposal, ByteString.copyFromUtf8(name));
      }
      case "commit" -> {
        Entry entry = entries.get(name);
        proposals.committed(entry, SessionCommand.decode(entry.getData())).applied("ok", null);
      }
      case "wait" -> {
        now += node.electionNanos();
        proposals.tick();
      }
      // Nothing is sent in between, as if there were no leader.
      case "retry" -> {
        proposals.tick();
        run(proposals, state, "propose", name);
      }
      case "timeout" -> requests.get(name).fail(RequestException.Reason.TIMEOUT, "late", null);
      case "drop" -> proposals.dropped(messages.get(name));
      case "respond" ->
          proposals.checked(
              ProposalCheck.newBuilder()
                  .setSentNanos(probedAt)
                  .setTerm(state.term)
                  .setLastIndex(Long.parseLong(name))
                  .build());
      case "snapshot" -> proposals.skipEntries((sent, onDone) -> finishSearch = onDone).run();
      case "searched" -> finishSearch.run();
      default -> throw new IllegalArgumentException(action);
    }
  }

  private void drain(RaftState state) {
    while (state.raft.hasReady()) {
      Ready ready = state.raft.ready();
      state.update(ready);
      for (Message message : ready.messages()) {
        for (Entry entry : message.getEntriesList()) {
          SessionCommand sent = SessionCommand.decode(entry.getData());
          String name = sent.command().toStringUtf8();
          messages.put(name, message);
          entries.put(name, entry);
          events.add(name + "#" + sent.sequence() + "/" + sent.floor());
        }
      }
      state.raft.advance();
    }
  }

  private static RaftState follower() {
    SnapshotMetadata snapshot =
        SnapshotMetadata.newBuilder()
            .setIndex(1)
            .setTerm(1)
            .setConfState(ConfState.newBuilder().addAllVoters(List.of(1L, 2L, 3L)))
            .build();
    HardState hardState = HardState.newBuilder().setTerm(1).setCommit(1).build();
    MemoryStorage storage = new MemoryStorage();
    storage.applySnapshot(Snapshot.newBuilder().setMetadata(snapshot).build());
    storage.setHardState(hardState);
    RawNode raft = new RawNode(RaftConfig.builder(1, storage, bound -> 0).applied(1).build());
    return new RaftState(raft, hardState, snapshot);
  }
}
