// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.DriverStoppedException;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Turns the application's requests into tasks. {@link RaftDriver} documents each method of the same
 * name. Thread-safe.
 */
public final class DriverRequests {

  private final DriverLifecycle lifecycle;
  private final DriverThreads threads;

  public DriverRequests(DriverLifecycle lifecycle) {
    this.lifecycle = lifecycle;
    this.threads = lifecycle.threads;
  }

  /** Founds a cluster with these first entries, unless this member has a log or a term. */
  public Mono<Void> found(List<Entry> changes) {
    Mono<Void> started =
        execute(
            loop -> {
              if (loop.isBlank()) {
                loop.node.bootstrapWith(changes);
              }
            });
    return started.then(members().next()).then();
  }

  public Mono<Void> propose(ByteString data) {
    return lifecycle.plainEntries.propose(data);
  }

  public Mono<Void> proposeConfChange(Entry change) {
    Message message = Message.newBuilder().setType(MessageType.MsgProp).addEntries(change).build();
    return Mono.defer(() -> enqueue(threads.results, message.getSerializedSize(), message));
  }

  /** Proposes the entries of a MsgProp, once for all subscribers. */
  Mono<Void> enqueue(Executor signals, long bytes, Message message) {
    SharedProposal<Void> proposal = new SharedProposal<>(signals);
    return Mono.create(
        sink -> {
          lifecycle.transport.checkSize(bytes, 0);
          lifecycle.execute(
              loop -> loop.proposals.add(proposal, sink, message),
              new Requester<>(sink, signals)::error);
          sink.onCancel(() -> lifecycle.report(loop -> loop.proposals.cancel(proposal, sink)));
        });
  }

  public <T> Mono<T> query(Callable<? extends @Nullable T> query) {
    return lifecycle.request(
        threads.results,
        (loop, requester) -> {
          Runnable remove =
              loop.reads.add(index -> loop.queries.add(requester, query), requester::error);
          onCancel(
              requester,
              () -> {
                remove.run();
                loop.queries.remove(requester);
              });
        });
  }

  public Mono<Long> readIndex() {
    return lifecycle.request(
        threads.results,
        (loop, requester) ->
            onCancel(requester, loop.reads.add(requester::success, requester::error)));
  }

  private void onCancel(Requester<?> requester, Runnable remove) {
    requester.sink().onCancel(() -> threads.tasks.execute(remove));
  }

  public Flux<ClusterMembers> members() {
    return lifecycle.members.flux();
  }

  public Mono<RaftStatus> status() {
    return Mono.create(
        sink -> {
          Requester<RaftStatus> requester = new Requester<>(sink, threads.results);
          lifecycle.execute(
              loop -> requester.success(loop.status()),
              stopped -> requester.success(lifecycle.status()));
        });
  }

  public Mono<Void> forceVoting() {
    return execute(DriverLoop::forceVoting);
  }

  public Mono<Void> campaign() {
    return execute(loop -> loop.node.campaign());
  }

  public Mono<Void> transferLeadership(MemberId to) {
    return execute(loop -> loop.node.transferLeadership(to.value()));
  }

  public Mono<Void> transferLeadership() {
    Mono<Void> transfer =
        lifecycle.request(
            threads.workers,
            (loop, requester) ->
                loop.leadership.transfer(requester, lifecycle.stages().save.allowance()));
    // Before its start, a member does not lead, and its storage may never open.
    return Mono.defer(() -> lifecycle.isStarted() ? transfer : Mono.empty())
        .onErrorComplete(DriverStoppedException.class);
  }

  private Mono<Void> execute(Consumer<DriverLoop> action) {
    return lifecycle.request(
        threads.results,
        (loop, requester) -> {
          action.accept(loop);
          requester.success(null);
        });
  }
}
