// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.lifecycle;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.internal.IsolatedSubscriber;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandTooLargeException;
import io.raftwire.raft.client.Positioned;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.internal.Feeds;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.RaftReplica;
import io.raftwire.raft.node.SnapshotInfo;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.raft.node.internal.apply.FeedPages;
import io.raftwire.raft.node.internal.concurrent.SubscriptionSpan;
import io.raftwire.raft.node.internal.loop.Mailbox;
import io.raftwire.raft.node.internal.proposal.EncodedCommand;
import io.raftwire.raft.node.internal.proposal.Proposal;
import io.raftwire.raft.node.internal.proposal.ProposalMono;
import io.raftwire.raft.node.internal.read.Freshness;
import io.raftwire.raft.node.internal.runtime.Arguments;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.internal.session.SessionCommand.Caller;
import io.raftwire.raft.node.spi.LogAccess;
import io.raftwire.raft.node.spi.RequestTracer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** The public API: validates requests on the caller's thread and passes them to the Raft thread. */
public abstract class AbstractReplica<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    implements RaftReplica<C, R, S> {

  public final Lifecycle<C, R> lifecycle;

  public final NodeContext node;
  public final Freshness freshness;
  // Null unless the recorder traces.
  private final @Nullable RequestTracer tracer;
  private final Service service;
  private final S machine;
  private final Codec<C> commands;

  private final Mailbox raft;

  public AbstractReplica(NodeSpec<C, R, S> spec, Lifecycle<C, R> lifecycle, Service service) {
    this.node = spec.node();
    RequestTracer given = node.recorder().tracer();
    this.tracer = RequestTracer.NONE.equals(given) ? null : given;
    this.machine = spec.machine();
    this.commands = spec.codecs().commands();
    this.lifecycle = lifecycle;
    this.service = service;
    this.raft = lifecycle.raft;
    this.freshness = new Freshness(node::now, raft::readIndex);
  }

  @Override
  public MemberId id() {
    return node.ownId().require();
  }

  @Override
  public String toString() {
    NodeStatus status = raft.status();
    Long lastIndex = raft.lastIndex();
    return "member %s: %s in term %s, leader %s, last index %s, commit %s, applied %s, voters %s, learners %s"
        .formatted(
            node.id(),
            status.role(),
            status.term(),
            status.leader().map(MemberId::toString).orElse("none"),
            lastIndex == null ? "unknown" : lastIndex,
            status.commitIndex(),
            status.appliedIndex(),
            status.members().voters(),
            status.members().learners());
  }

  @Override
  public Mono<Void> start() {
    return service.start();
  }

  @Override
  public Mono<Void> stop() {
    return service.stop();
  }

  @Override
  public Mono<Void> kill() {
    return service.kill();
  }

  @Override
  public Mono<Void> onTermination() {
    return service.onTermination();
  }

  @Override
  public Mono<R> propose(C command) {
    Objects.requireNonNull(command, "command");
    return propose(ByteString.EMPTY, command, null);
  }

  /** Encodes a command, and returns its publisher. The request id may be empty. */
  public final Mono<R> propose(
      ByteString requestId, C command, ProposalMono.@Nullable Lookup lookup) {
    try {
      return propose(requestId, null, encode(command), lookup);
    } catch (IllegalArgumentException e) {
      return trace(Mono.error(e));
    }
  }

  @SuppressWarnings("unchecked") // The applier completes it with the state machine's result.
  public final Mono<R> propose(
      ByteString requestId,
      @Nullable Caller caller,
      EncodedCommand command,
      ProposalMono.@Nullable Lookup lookup) {
    int version = command.applicationVersion();
    int retained =
        caller == null || requestId.isEmpty() ? 0 : lifecycle.applier.budget().retainedRequestIds();
    return trace(
        (Mono<R>)
            new ProposalMono(
                node,
                raft,
                () -> new Proposal(requestId, caller, version).retaining(retained),
                command.data(),
                lookup,
                tracer != null));
  }

  /** Adds the span that a {@link ProposalMono} expects in each subscriber's context. */
  private Mono<R> trace(Mono<R> proposal) {
    return tracer == null
        ? proposal
        : SubscriptionSpan.around(
            tracer::propose,
            span -> proposal.contextWrite(context -> context.put(SubscriptionSpan.class, span)));
  }

  private EncodedCommand encode(C command) {
    ByteString data;
    int version;
    try {
      version = commands.applicationVersion(command);
      data = Objects.requireNonNull(commands.encode(command), "encode returned null");
      if (data.size() <= node.maxCommandBytes()) {
        // A committed command that cannot be decoded would stop every member.
        Objects.requireNonNull(commands.decode(data), "decode returned null");
      }
    } catch (Throwable e) {
      throw new IllegalArgumentException(
          "the codec cannot encode and decode a " + command.getClass().getName() + ": " + e, e);
    }
    if (data.size() > node.maxCommandBytes()) {
      throw new CommandTooLargeException(
          "command: %d bytes (expected: at most maxCommandBytes, %d)"
              .formatted(data.size(), node.maxCommandBytes()));
    }
    return new EncodedCommand(data, version);
  }

  @Override
  public <T> Mono<T> read(
      ReadConsistency consistency, Function<? super S, ? extends @Nullable T> query) {
    Objects.requireNonNull(consistency, "consistency");
    return read(consistency, false, Objects.requireNonNull(query, "query"));
  }

  @Override
  public <T> Mono<T> readStale(Duration maxAge, Function<? super S, ? extends @Nullable T> query) {
    Objects.requireNonNull(maxAge, "maxAge");
    Arguments.check(!maxAge.isNegative(), "maxAge", maxAge, ">= 0");
    Objects.requireNonNull(query, "query");
    return freshness.read(
        TimeUnit.NANOSECONDS.convert(maxAge), consistency -> read(consistency, false, query));
  }

  @Override
  public <T extends @Nullable Object> Mono<Positioned<T>> readWithPosition(
      Function<? super S, ? extends T> query) {
    Objects.requireNonNull(query, "query");
    return read(state -> new Positioned<T>(lifecycle.applier.statePosition(), query.apply(state)));
  }

  /** Runs a query, given whether its result is signalled on the apply thread. */
  public final <T> Mono<T> read(
      ReadConsistency consistency,
      boolean direct,
      Function<? super S, ? extends @Nullable T> query) {
    RequestTracer tracing = tracer;
    if (tracing == null) {
      return raft.read(consistency, direct, () -> query.apply(machine));
    }
    return SubscriptionSpan.<T>around(
        context -> tracing.read(consistency, context),
        span ->
            raft.read(
                consistency,
                direct,
                () -> {
                  span.applied();
                  return query.apply(machine);
                }));
  }

  @Override
  public <T> Flux<T> watch(Function<? super S, ? extends T> query) {
    Objects.requireNonNull(query, "query");
    return IsolatedSubscriber.protect(
        this.<T>watchDirectly(query)
            .publishOn(subscriptions(), 1)
            .onBackpressureLatest()
            .distinctUntilChanged(),
        node.settings().environment());
  }

  /** Runs a query after each change while there is demand, and signals on the apply thread. */
  public final <T> Flux<T> watchDirectly(Function<? super S, ? extends T> query) {
    return Flux.create(
        sink -> {
          Supplier<@Nullable Void> start =
              () -> {
                lifecycle.applier.watches().add(sink, () -> query.apply(machine));
                return null;
              };
          sink.onCancel(
              raft.read(ReadConsistency.LINEARIZABLE, true, start).subscribe(null, sink::error));
        },
        FluxSink.OverflowStrategy.LATEST);
  }

  @Override
  public Mono<Long> readIndex() {
    return raft.readIndex();
  }

  @Override
  public Mono<Void> awaitApplied(long index) {
    return raft.awaitApplied(index);
  }

  @Override
  public Flux<Applied<C, R>> applied() {
    return IsolatedSubscriber.protect(
        unlessDiffers().thenMany(lifecycle.applier.feed().live()), node.settings().environment());
  }

  @Override
  public Flux<Applied<C, @Nullable Void>> applied(long fromPosition) {
    Feeds.checkStart(fromPosition);
    return IsolatedSubscriber.protect(
        Feeds.events(
                pages(fromPosition, true).map(FeedPages.Page::events), commands, subscriptions())
            .onErrorResume(CompactedException.class, this::continueElsewhere)
            // The subscriber's onErrorContinue would leave gaps in the feed.
            .onErrorStop(),
        node.settings().environment());
  }

  private Scheduler subscriptions() {
    return node.settings().subscriptions(node.group());
  }

  /** Returns the rest of a feed whose next position this member lacks. */
  protected Flux<Applied<C, @Nullable Void>> continueElsewhere(CompactedException lack) {
    return Flux.error(lack);
  }

  /**
   * Returns a feed's pages from a position, or from the next command if that is 0.
   *
   * @param waits whether a page waits for a command, or else may be empty
   */
  public final Flux<FeedPages.Page> pages(long position, boolean waits) {
    return unlessDiffers()
        .then(Mono.defer(() -> startOfFeed(position)))
        .flatMapMany(start -> lifecycle.applier.pages().from(start, waits));
  }

  private Mono<Void> unlessDiffers() {
    return Mono.fromSupplier(() -> lifecycle.applier.check().refusal(false)).flatMap(Mono::error);
  }

  private Mono<Long> startOfFeed(long position) {
    long index = Positions.entryIndex(position);
    if (position == 0) {
      return raft.readIndex().map(committed -> Positions.of(committed) + 1);
    } else if (index <= raft.status().commitIndex() + 1) {
      return raft.isRunning() ? Mono.just(position) : raft.awaitApplied(0).thenReturn(position);
    }
    // Either this member lags, or the position is another cluster's. A feed that waited for the
    // second kind would miss all commands until then.
    String cause = "this cluster has not reached it, so it is from another one";
    return raft.readIndex()
        .flatMap(
            committed ->
                index <= committed + 1
                    ? Mono.just(position)
                    : Mono.error(FeedPages.gone(position, cause)));
  }

  @Override
  public Mono<SnapshotInfo> snapshot() {
    return log().snapshotCovering(Long.MAX_VALUE);
  }

  @Override
  public NodeStatus status() {
    return raft.status();
  }

  @Override
  public Flux<NodeStatus> statuses() {
    return IsolatedSubscriber.protect(raft.statuses(), node.settings().environment());
  }

  @Override
  public LogAccess log() {
    return raft;
  }
}
