// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.Ready;
import io.raftwire.raft.internal.rules.DeferredMessages;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.SnapshotMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A thrifty leader whose writes only member 2 acknowledges, so that it defers the appends to member
 * 3 after the first write. A number in a script lets milliseconds pass. The events are what the
 * timer sends and when: an append to member 3, or the commit index to member 2.
 */
class DeferredMessagesTest {

  private final TestReplica replica = new TestReplica(1L, 2L, 3L);
  private final RawNode raft =
      new RawNode(
          RaftConfig.builder(1, replica.storage, bound -> 0)
              .applied(1)
              .preVote(false)
              .piggyback(true)
              .thrifty(true)
              .build());
  private final RaftState state =
      new RaftState(raft, replica.storage.hardState(), SnapshotMetadata.getDefaultInstance());
  private final List<String> events = new ArrayList<>();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a commit is announced after a delay | write, 20                               | commit@5
          and so is the next one              | write, 7, write, 20                     | commit@5 commit@12
          both wait until the log is idle     | write, write, 20                        | append@10 commit@10
          appends wait for two delays at most | write, write, 5, write, 5, write, write, 20 | append@10 append@20 commit@20
          """)
  void script(String name, String script, String expected) {
    DeferredMessages deferred = deferred();
    lead();

    for (String step : script.split(", ", -1)) {
      if (step.equals("write")) {
        raft.propose(ByteString.copyFromUtf8("command"));
        process();
        receive(MessageType.MsgAppResp, 2);
        deferred.progressed();
      } else {
        IntStream.range(0, Integer.parseInt(step)).forEach(i -> passMillisecond());
      }
    }

    assertThat(String.join(" ", events)).isEqualTo(expected);
  }

  @Test
  void aFollowerSetsNoTimer() {
    deferred().progressed();

    assertThat(replica.timers.getScheduledTaskCount()).isZero();
  }

  private DeferredMessages deferred() {
    return new DeferredMessages(
        raft,
        state::isLeader,
        (task, nanos) -> replica.timers.schedule(task, nanos, TimeUnit.NANOSECONDS));
  }

  private void lead() {
    raft.campaign();
    process();
    receive(MessageType.MsgVoteResp, 2);
    receive(MessageType.MsgAppResp, 2);
    receive(MessageType.MsgAppResp, 3);
  }

  private void passMillisecond() {
    replica.timers.advanceTimeBy(Duration.ofMillis(1));
    for (Message message : process()) {
      boolean notice = RawNode.isCommitNotice(message);
      if (message.getTo() == (notice ? 2 : 3)) {
        events.add((notice ? "commit@" : "append@") + replica.timers.now(TimeUnit.MILLISECONDS));
      }
    }
  }

  private void receive(MessageType type, long from) {
    Message.Builder message = Message.newBuilder().setType(type).setFrom(from).setTo(1);
    raft.step(message.setTerm(state.term).setIndex(raft.lastIndex()).build());
    process();
  }

  private List<Message> process() {
    List<Message> sent = new ArrayList<>();
    while (raft.hasReady()) {
      Ready ready = raft.ready();
      state.update(ready);
      replica.storage.append(ready.entries());
      sent.addAll(ready.messages());
      raft.advance();
    }
    return sent;
  }
}
