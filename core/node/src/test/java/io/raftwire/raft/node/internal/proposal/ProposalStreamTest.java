// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.internal.NodeContexts;
import io.raftwire.raft.node.internal.support.Request;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.test.subscriber.TestSubscriber;

/** A stream whose attempts the test completes. */
class ProposalStreamTest implements Proposer {

  private final Queue<Request.Receiver<Object>> attempts = new ArrayDeque<>();
  private final Queue<Proposal> proposals = new ArrayDeque<>();

  @Test
  void aStreamFailsWithoutAQuorumAlthoughItsFirstCommandWaitsToBeSentAgain() {
    TestSubscriber<Object> results = TestSubscriber.create();
    Flux.create(
            sink ->
                Flux.just("a", "b")
                    .subscribe(
                        new ProposalStream<String>(
                            NodeContexts.withClock(() -> 0),
                            this,
                            Mono.never(),
                            text -> new EncodedCommand(ByteString.copyFromUtf8(text), 0),
                            null,
                            0,
                            sink)))
        .subscribe(results);
    Proposal first = proposals.remove();
    first.attach(new Request<>(attempts.remove(), Runnable::run, null, 0));
    first.skip();

    for (int i = 0; i < 10 && !attempts.isEmpty(); i++) {
      attempts
          .remove()
          .done(null, new RequestException(RequestException.Reason.TIMEOUT, true, "late", null));
    }

    assertThat(results.expectTerminalError()).hasMessageStartingWith("late");
  }

  @Override
  public void propose(Proposal proposal, ByteString command, Request.Receiver<Object> receiver) {
    proposals.add(proposal);
    attempts.add(receiver);
  }

  @Override
  public NodeStatus status() {
    return new NodeStatus(
        RaftRole.FOLLOWER,
        Optional.empty(),
        1,
        1,
        1,
        NodeStatus.Condition.NO_LEADER,
        false,
        Members.NONE);
  }

  @Override
  public boolean isRunning() {
    return true;
  }

  @Override
  public RequestException notRunning() {
    throw new AssertionError();
  }
}
