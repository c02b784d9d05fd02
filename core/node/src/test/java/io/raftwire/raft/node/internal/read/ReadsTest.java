// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.RaftwireException;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.ReadState;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.internal.TestReplica;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.log.Divergence;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raftpb.MessageType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The reads of a member that has applied index 1. "respond 2 5" responds to the second attempt with
 * the read index 5. A lease lasts for 700 ms. The events are the attempts, and the reads that run,
 * with their indexes.
 */
class ReadsTest {

  private final TestReplica replica = new TestReplica(1L, 2L, 3L);
  private final RaftState state = replica.state;
  private final List<String> events = new ArrayList<>();
  private final Map<String, Request<?>> requests = new HashMap<>();
  private long applied = 1;
  private long firstContext;
  private final Reads reads =
      new Reads(
          replica.node,
          state,
          new Lease(replica.node, 800_000_000, state, 0),
          new Divergence(replica.node, state, null, true),
          () -> applied);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          it waits for a leader          | read a, tick, stale b, follow, respond 1 1          | b@1 ask a@1
          it waits for its index         | follow, read a, respond 1 3, apply 2, stale b, tick, apply 3 | ask b@2 a@3
          a later read needs a later attempt | follow, read a, read b, read c, respond 1 1, respond 1 1, respond 2 2, apply 2 | ask a@1 ask b@2 c@2
          a late response still counts   | follow, read a, tick, read b, respond 1 1           | ask ask a@1
          a response confirms earlier reads | follow, read a, read b, tick, respond 2 1        | ask ask a@1 b@1
          also those of forgotten attempts | attempts 1, follow, read a, tick, respond 1 1     | ask ask a@1
          another start's does not count | follow, read a, respond 0 1, respond 2 1, garbage   | ask
          a cancelled read is dropped    | follow, read a, await b 2, cancel a, cancel b, tick, apply 2 | ask
          an index is awaited            | await a 1, await b 3, await c 2, apply 5            | a@1 c@2 b@3
          the commit index is requested  | follow, want, respond 1 1, tick                     | ask
          a low read index is divergence | follow, commit 2, read a, commit 1, respond 1 1     | ask refused
          unless the attempt is older    | follow, read a, commit 2, tick, respond 1 1         | ask ask a@1
          a follower has no lease        | follow, 1, lease a, respond 1 1, lease b            | ask a@1 ask
          a lease read needs no attempt  | lead, lease a, respond 1 1, commit 2, lease b, apply 2 | ask a@1 b@2
          any other read does            | lead, lease a, respond 1 1, read b                  | ask a@1 ask
          only a lease read is recorded  | lead, lease a, respond 1 1, recorded, lease b, recorded | ask a@1 [] b@1 [LEASE_READ]
          a lease is renewed in time     | lead, lease a, respond 1 1, 699, lease b            | ask a@1 b@1 ask
          it starts with its own attempt | lead, lease a, 600, tick, respond 1 1, 100, lease b | ask ask a@1
          not with an earlier one        | lead, lease a, 600, tick, respond 2 1, 100, lease b | ask ask a@1 b@1
          nor with one as a follower     | follow, 1, read a, promote, respond 1 1, lease b    | ask a@1 ask
          the latest attempt is remembered | attempts 1, lead, lease a, respond 1 1, lease b    | ask a@1 b@1
          """)
  void script(String name, String script, String expected) {
    replica.onReady =
        ready ->
            ready.messages().stream()
                .filter(message -> message.getType() == MessageType.MsgReadIndex)
                .forEach(message -> asked(message.getEntries(0).getData()));
    try {
      for (String step : script.split(", ", -1)) {
        run(step.split(" ", -1));
        reads.send();
        replica.process();
      }
    } catch (RaftwireException e) {
      events.add("refused");
    }

    assertThat(String.join(" ", events)).isEqualTo(expected);
  }

  private void asked(ByteString context) {
    if (!events.contains("ask")) {
      firstContext = context.asReadOnlyByteBuffer().getLong();
    }
    events.add("ask");
  }

  private void run(String... words) {
    String last = words[words.length - 1];
    Request<?> request = new Request<>((result, failure) -> {}, Runnable::run, null, 0);
    requests.putIfAbsent(words[Math.min(1, words.length - 1)], request);
    LongConsumer action = index -> events.add(words[1] + "@" + index);
    switch (words[0]) {
      case "follow" -> replica.follow();
      // The algorithm stays a follower, so that its messages show the attempts.
      case "promote" -> state.role = RaftRole.LEADER;
      case "lead" -> List.of("follow", "promote", "1").forEach(this::run);
      case "read" -> reads.add(request, ReadConsistency.LINEARIZABLE, action);
      case "lease" -> reads.add(request, ReadConsistency.LEASE, action);
      case "stale" -> reads.add(request, ReadConsistency.STALE, action);
      case "await" -> reads.awaitApplied(request, Long.parseLong(last), action);
      case "cancel" -> requests.get(last).abandon();
      case "respond" -> {
        ByteBuffer context =
            ByteBuffer.allocate(8).putLong(0, firstContext + Long.parseLong(words[1]) - 1);
        reads.confirmed(new ReadState(Long.parseLong(last), ByteString.copyFrom(context)));
      }
      case "garbage" -> reads.confirmed(new ReadState(1, ByteString.EMPTY));
      case "commit" -> state.commitIndex = Long.parseLong(last);
      case "apply" -> {
        applied = Long.parseLong(last);
        reads.applied();
      }
      case "recorded" -> events.add(replica.events.toString());
      case "want" -> reads.requestCommitIndex();
      case "attempts" -> replica.limits.put("read attempts", Integer.valueOf(last));
      case "tick" -> reads.tick();
      default -> replica.advance(Long.parseLong(last));
    }
  }
}
