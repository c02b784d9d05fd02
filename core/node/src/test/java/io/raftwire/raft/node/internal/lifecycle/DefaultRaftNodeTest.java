// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.group.GroupRequest.Session;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.internal.concurrent.MemoryBudget;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica.Call;
import io.raftwire.raft.node.internal.proposal.EncodedCommand;
import io.raftwire.raft.node.internal.session.SessionCommand;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raft.node.spi.RequestTracer;
import io.raftwire.raftpb.MessageType;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

class DefaultRaftNodeTest {

  @AutoClose private final ScriptedReplica replica = new ScriptedReplica();

  @Test
  void aCommandAndARequestIdAreAcceptedUpToTheirMaximumSizes() {
    replica.settings.maxCommandBytes(3);
    replica.lead();

    assertThat(propose("i".repeat(256), "abc")).isEqualTo("abc");
    assertThat(propose("i".repeat(257), "abc")).isEqualTo(InvalidRequestIdException.class);
    assertThat(propose("", "abc")).isEqualTo(InvalidRequestIdException.class);
    assertThat(propose("a\ud800", "abc")).isEqualTo(InvalidRequestIdException.class);
    assertThat(propose("id", "abcd")).isEqualTo(CommandTooLargeException.class);
  }

  @Test
  void aCommandThatCannotBeDecodedIsNotProposed() {
    replica.settings.maxCommandBytes(ScriptedReplica.UNDECODABLE.length());
    replica.lead();

    assertThat(propose("id", ScriptedReplica.UNDECODABLE))
        .isEqualTo(IllegalArgumentException.class);
  }

  private Object propose(String requestId, String command) {
    return replica.call(replica.node().propose(requestId, command)).outcome();
  }

  @Test
  void theResultOfACallersCommandDoesNotWaitForTheApplicationsSubscribers() {
    replica.lead();
    replica.hold(Pool.RESULTS);

    assertThat(proposeAsCaller(1).outcome()).isEqualTo("a");
  }

  @Test
  void aCallersCommandRetainsFewerRequestIdsOnceTheirMemoryIsUsedUp() {
    replica.follow();
    proposeAsCaller(1);
    replica.commitProposals();
    MemoryBudget budget = replica.host().shared().memory().retainedIds();
    budget.share().add(budget.maxBytes());

    proposeAsCaller(2);
    replica.call(replica.node().propose("own", "a"));

    assertThat(replica.sent(MessageType.MsgProp))
        .map(message -> SessionCommand.decode(message.getEntries(0).getData()).get(0).retained())
        .containsExactly(1000, 100_000);
  }

  private Call<String> proposeAsCaller(long sequence) {
    SessionCommand.Limits limits = new SessionCommand.Limits(9, 9, 9000);
    SessionCommand.Caller caller =
        new SessionCommand.Caller(new Session(1, sequence, 1, 4), limits);
    ByteString requestId = ByteString.copyFromUtf8("id" + sequence);
    EncodedCommand command = new EncodedCommand(ByteString.copyFromUtf8("a"), 0);
    return replica.call(replica.node().propose(requestId, caller, command, null));
  }

  @Test
  void aProposalIsRecordedWithItsDuration() {
    replica.follow();
    replica.propose("a");
    replica.tick();

    replica.commitProposals();

    assertThat(replica.recorder.latest).containsEntry("succeeded", ScriptedReplica.TICK);
  }

  @Test
  void aTracerSeesTheStagesOfAProposalAndOfARead() {
    List<String> stages = new ArrayList<>();
    RequestTracer.Span span =
        new RequestTracer.Span() {
          @Override
          public void committed() {
            stages.add("committed");
          }

          @Override
          public void applied() {
            stages.add("applied");
          }
        };
    replica.tracer =
        new RequestTracer() {
          @Override
          public Span propose(ContextView context) {
            return span;
          }

          @Override
          public Span read(ReadConsistency consistency, ContextView context) {
            return span;
          }
        };
    replica.lead();

    replica.propose("a");
    replica.call(replica.node().read(ReadConsistency.STALE, machine -> 1));

    assertThat(stages).containsExactly("committed", "applied", "applied");
  }

  @Test
  void whileOverloadedRepeatsOnlyARefusalForLackOfCapacity() {
    replica.start();
    List<Reason> reasons = new ArrayList<>(List.of(Reason.OVERLOADED, Reason.REJECTED));
    Mono<Void> failing = Mono.error(() -> new RequestException(reasons.remove(0), false, "", null));
    Call<Void> call = replica.call(failing.retryWhen(replica.node().whileOverloaded()));

    replica.tick();

    assertThat(call.outcome()).isEqualTo(Reason.REJECTED);
  }

  @ParameterizedTest
  @CsvSource({
    "NOT_RUNNING, true,  the node was stopped",
    "NOT_RUNNING, false, from the handle",
    "TIMEOUT,     true,  from the handle"
  })
  void aStreamThatNoReplicaServesFailsWithTheNodesOwnCause(
      Reason reason, boolean stopped, String message) {
    replica.start();
    Flux<String> failing = Flux.error(new RequestException(reason, true, "from the handle", null));
    @SuppressWarnings("unchecked") // It only serves proposeAll.
    RaftGroup<String, String, ?, ?> handle =
        (RaftGroup<String, String, ?, ?>)
            Proxy.newProxyInstance(
                RaftGroup.class.getClassLoader(),
                new Class<?>[] {RaftGroup.class},
                (proxy, method, arguments) -> failing);
    Lifecycle<String, String> lifecycle = replica.node().lifecycle;
    var node = new DefaultRaftNode<>(replica.node().spec, lifecycle, lifecycle, () -> handle);
    if (stopped) {
      replica.call(node.kill());
    }

    assertThat(replica.call(node.proposeAll(Flux.just("a"))).error())
        .hasMessageStartingWith(message);
  }
}
