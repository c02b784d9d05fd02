// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.internal.concurrent.Subscribers;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.concurrent.SubscriptionSpan;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import io.raftwire.raft.node.spi.NodeRecorder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;

/**
 * One {@code propose} call, and so one command. A subscription joins the running attempt, or else
 * starts one. A cancellation only removes its subscriber. All attempts use the same {@link
 * Proposal}, which is replaced only once it is certain that it will never be applied.
 */
public final class ProposalMono extends Mono<Object> implements Request.Receiver<Object> {

  /** Asks the other members for the result of a request id that this member has lost. */
  public interface Lookup {
    /** Fails with the given error if no member has the result by a deadline in nanoseconds. */
    Mono<Object> find(ByteString command, long deadline, Throwable unavailable);
  }

  private final NodeContext node;
  private final Proposer raft;
  private final Supplier<Proposal> proposals;
  private final ByteString command;
  private final @Nullable Lookup lookup;
  private final boolean traced;

  // Guarded by this. It is null unless an attempt is running.
  private @Nullable Collection<Waiter> waiters;

  // These belong to the running attempt.
  private Proposal proposal;
  private long startedAt;
  private boolean recorded;

  /**
   * Creates the publisher of an encoded command.
   *
   * @param proposals returns a new proposal for each call
   * @param lookup null without a request id
   * @param traced whether each subscriber's context has its span
   */
  public ProposalMono(
      NodeContext node,
      Proposer raft,
      Supplier<Proposal> proposals,
      ByteString command,
      @Nullable Lookup lookup,
      boolean traced) {
    this.node = node;
    this.raft = raft;
    this.proposals = proposals;
    this.command = command;
    this.lookup = lookup;
    this.traced = traced;
    this.proposal = proposals.get();
  }

  @Override
  public void subscribe(CoreSubscriber<? super Object> actual) {
    Waiter waiter = new Waiter(actual);
    actual.onSubscribe(waiter);
    if (join(waiter)) {
      if (proposal.isSkipped()) {
        proposal = proposals.get();
      }
      startedAt = lookup != null || isMeasured() ? node.now() : 0;
      raft.propose(proposal, command, this);
    }
  }

  private boolean isMeasured() {
    return !NodeRecorder.NONE.equals(node.recorder());
  }

  /** Adds a subscriber, and returns whether it has to start an attempt. */
  private synchronized boolean join(Waiter waiter) {
    boolean first = waiters == null;
    if (waiters == null) {
      waiters = new ArrayList<>(1);
    }
    if (!waiter.isCancelled()) {
      waiters = Subscribers.add(waiters, waiter);
    }
    return first;
  }

  private synchronized void leave(Waiter waiter) {
    if (waiters != null) {
      waiters.remove(waiter);
    }
  }

  private synchronized Collection<Waiter> endAttempt() {
    Collection<Waiter> ended = waiters == null ? List.of() : waiters;
    waiters = null;
    return ended;
  }

  @Override
  public void done(@Nullable Object result, @Nullable Throwable failure) {
    if (lookup != null
        && failure instanceof RequestException e
        && e.reason() == RequestException.Reason.RESULT_UNAVAILABLE) {
      lookup
          .find(command, startedAt + node.settings().requestTimeout().toNanos(), e)
          .singleOptional()
          .subscribe(found -> found(found.orElse(null), null), error -> found(null, error));
    } else {
      signal(result, failure == null ? null : proposal.explain(failure));
    }
  }

  private void found(@Nullable Object result, @Nullable Throwable failure) {
    // Later subscribers get the same outcome, even if the other members have lost it by then.
    proposal = proposals.get();
    proposal.resolve(result, failure);
    signal(result, failure);
  }

  private void signal(@Nullable Object result, @Nullable Throwable failure) {
    if (failure instanceof RequestException e) {
      node.recorder().failed(e.reason());
      if (!e.isIndeterminate()) {
        // The Raft thread is about to discard the proposal, which would fail the next attempt.
        proposal = proposals.get();
      }
    } else if (failure == null && !recorded && isMeasured()) {
      recorded = true;
      node.recorder().succeeded(Duration.ofNanos(node.now() - startedAt));
    }
    Iterator<Waiter> ended = endAttempt().iterator();
    Waiter first = ended.hasNext() ? ended.next() : null;
    // Each further subscriber gets a task of its own, so that none can block another.
    while (ended.hasNext()) {
      Waiter waiter = ended.next();
      node.scheduler(Environment.Pool.RESULTS).schedule(() -> waiter.signal(result, failure));
    }
    try {
      if (first != null) {
        first.signal(result, failure);
      }
    } catch (Throwable e) {
      node.settings().environment().subscriberFailed(e);
    }
  }

  // A caller's command comes from the service of a handle or a port, and not from the application.
  @Override
  public boolean isDirect() {
    return proposal.caller != null;
  }

  @Override
  public void committed() {
    trace(SubscriptionSpan::committed);
  }

  @Override
  public void applied() {
    trace(SubscriptionSpan::applied);
  }

  private void trace(Consumer<SubscriptionSpan> event) {
    if (traced) {
      waiting().forEach(each -> event.accept(each.currentContext().get(SubscriptionSpan.class)));
    }
  }

  private synchronized List<Waiter> waiting() {
    return waiters == null ? List.of() : List.copyOf(waiters);
  }

  /** One subscription. */
  private final class Waiter extends Operators.MonoSubscriber<Object, Object> {

    Waiter(CoreSubscriber<? super Object> actual) {
      super(actual);
    }

    void signal(@Nullable Object result, @Nullable Throwable failure) {
      if (isCancelled()) {
        return;
      }
      if (failure != null) {
        onError(failure);
      } else if (result == null) {
        onComplete();
      } else {
        try {
          complete(result);
        } catch (Throwable e) {
          // Reactor's operators rethrow an error such as a LinkageError instead of signalling it.
          onError(e);
        }
      }
    }

    @Override
    public void cancel() {
      super.cancel();
      leave(this);
    }
  }
}
