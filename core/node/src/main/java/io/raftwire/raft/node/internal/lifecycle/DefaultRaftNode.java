// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import com.google.protobuf.ByteString;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.InvalidRequestIdException;
import io.raftwire.raft.client.RaftGroup;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.internal.RequestId;
import io.raftwire.raft.node.ClusterStatus;
import io.raftwire.raft.node.Membership;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.control.BackupTask;
import io.raftwire.raft.node.internal.proposal.ProposalMono;
import io.raftwire.raft.node.internal.proto.AdminEvent;
import io.raftwire.raft.node.spi.Environment;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/** A member of a cluster of Raftwire nodes. */
public final class DefaultRaftNode<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends AbstractReplica<C, R, S> implements RaftNode<C, R, S> {
  public final NodeSpec<C, R, S> spec;
  private final Supplier<RaftGroup<C, R, ?, ?>> handle;

  public DefaultRaftNode(
      NodeSpec<C, R, S> spec,
      Lifecycle<C, R> lifecycle,
      Service service,
      Supplier<RaftGroup<C, R, ?, ?>> handle) {
    super(spec, lifecycle, service);
    this.spec = spec;
    this.handle = handle;
  }

  @Override
  public Mono<R> propose(String requestId, C command) {
    Objects.requireNonNull(command, "command");
    InvalidRequestIdException invalid = RequestId.validate(requestId);
    if (invalid != null) {
      return Mono.error(invalid);
    }
    ByteString id = ByteString.copyFromUtf8(requestId);
    return propose(id, command, lookup(id));
  }

  /** Returns how to ask the other members for the result of a request id. */
  public ProposalMono.Lookup lookup(ByteString id) {
    return (encoded, deadline, unavailable) ->
        lifecycle
            .control
            .findResult(id, encoded, deadline)
            .switchIfEmpty(Mono.error(unavailable))
            .mapNotNull(found -> found.decode(spec.codecs().results()));
  }

  @Override
  public Flux<R> proposeAll(Publisher<? extends C> commands) {
    return IsolatedSubscriber.protect(
        handle.get().proposeAll(commands).onErrorMap(RequestException.class, this::withCause),
        node.settings().environment());
  }

  // A foreign cluster's members serve no feeds to each other.
  @Override
  protected Flux<Applied<C, @Nullable Void>> continueElsewhere(CompactedException lack) {
    node.probe("FEED_CONTINUES_ELSEWHERE", true);
    return spec.clusterMode().isNative() ? handle.get().applied(lack.position()) : Flux.error(lack);
  }

  // A handle only knows that no replica serves it.
  private RequestException withCause(RequestException failure) {
    if (failure.reason() != RequestException.Reason.NOT_RUNNING || lifecycle.raft.isOpen()) {
      return failure;
    }
    RequestException own = lifecycle.raft.notRunning();
    return new RequestException(
        own.reason(), failure.isIndeterminate(), String.valueOf(own.getMessage()), own.getCause());
  }

  /** Repeats a proposal until this node has the capacity for it, or has terminated. */
  public Retry whileOverloaded() {
    return Retry.from(
        failures ->
            failures.concatMap(
                signal ->
                    signal.failure() instanceof RequestException e
                            && e.reason() == RequestException.Reason.OVERLOADED
                        ? pause().thenReturn(e)
                        : Mono.error(signal.failure())));
  }

  // A node that terminates discards its timers.
  private Mono<Void> pause() {
    Scheduler timer = node.scheduler(Environment.Pool.RESULTS);
    return Mono.firstWithSignal(
            onTermination(), Mono.delay(node.settings().heartbeatInterval(), timer).then())
        .onErrorComplete();
  }

  @Override
  public Mono<Void> found() {
    return lifecycle.found();
  }

  @Override
  public Mono<ClusterStatus> clusterStatus() {
    return lifecycle.control.clusterStatus();
  }

  @Override
  public Mono<Void> resetTime() {
    return lifecycle.control.resetTime();
  }

  @Override
  public Mono<Void> acceptState() {
    return lifecycle.control.acceptState();
  }

  @Override
  public Membership membership() {
    return lifecycle.control;
  }

  @Override
  public Mono<Void> backup(Path file) {
    Objects.requireNonNull(file, "file");
    Flux<AdminEvent> events = BackupTask.events(lifecycle.managed());
    return BackupTask.run(node.settings(), file, events, bytes -> {}, /* readBack= */ false).then();
  }
}
