// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.node.RequestException;
import io.raftwire.raft.node.internal.replica.Mailbox;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.internal.support.Submission;
import io.raftwire.raft.node.internal.support.SubscriptionSpan;
import io.raftwire.raft.node.spi.Environment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.CoreSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Operators;
import reactor.util.context.Context;

/**
 * The publisher of one {@code propose} call. A subscription that terminates without having received
 * the outcome leaves its {@link Submission} here, and the next subscription continues it.
 */
final class ProposalMono extends Mono<Object> {

  private final NodeContext node;
  private final Mailbox raft;
  private final ByteString requestId;
  private final Supplier<ByteString> encoder;
  private final boolean traced;

  // Guarded by this. It has several elements only after concurrent subscriptions.
  private @Nullable ArrayDeque<Submission> unfinished;

  /** Creates a proposal; if it is traced, each subscriber's context has its span. */
  ProposalMono(
      NodeContext node,
      Mailbox raft,
      ByteString requestId,
      Supplier<ByteString> encoder,
      boolean traced) {
    this.node = node;
    this.traced = traced;
    this.raft = raft;
    this.requestId = requestId;
    this.encoder = encoder;
  }

  @Override
  public void subscribe(CoreSubscriber<? super Object> actual) {
    ByteString command;
    try {
      command = encoder.get();
    } catch (Throwable e) {
      Operators.error(actual, Operators.onOperatorError(e, actual.currentContext()));
      return;
    }
    Submission earlier = takeUnfinished();
    Attempt attempt =
        new Attempt(actual, earlier != null ? earlier : Submission.unordered(requestId));
    Mono<Object> outcome = attempt.propose(command);
    if (earlier != null) {
      long deadline = node.now() + node.settings().requestTimeout().toNanos();
      outcome =
          outcome.onErrorResume(
              earlier::isSkip, skip -> within(deadline, attempt.startOver(command)));
    }
    outcome.subscribe(attempt);
  }

  /** Keeps a second request of one subscription from getting a whole request timeout again. */
  private Mono<Object> within(long deadline, Mono<Object> request) {
    String message =
        "the request did not complete within "
            + node.settings().requestTimeout().toMillis()
            + " ms";
    return request.timeout(
        Duration.ofNanos(Math.max(0, deadline - node.now())),
        Mono.error(
            () -> new RequestException(RequestException.Reason.TIMEOUT, true, message, null)),
        node.scheduler(Environment.Pool.RESULTS));
  }

  private synchronized @Nullable Submission takeUnfinished() {
    return unfinished == null ? null : unfinished.poll();
  }

  private final class Attempt implements CoreSubscriber<Object>, Subscription {

    private final CoreSubscriber<? super Object> actual;
    private @Nullable Subscription upstream;
    private volatile @Nullable Thread signalling;

    // Guarded by the enclosing instance.
    private Submission submission;
    private boolean left;

    Attempt(CoreSubscriber<? super Object> actual, Submission submission) {
      this.actual = actual;
      this.submission = submission;
    }

    /** Replaces a submission that can never be applied. */
    Mono<Object> startOver(ByteString command) {
      synchronized (ProposalMono.this) {
        if (left) {
          return Mono.never();
        }
        submission = Submission.unordered(requestId);
        return propose(command);
      }
    }

    Mono<Object> propose(ByteString command) {
      if (traced) {
        submission.trace(currentContext().get(SubscriptionSpan.class));
      }
      return raft.propose(submission, command);
    }

    private void leaveUnfinished() {
      synchronized (ProposalMono.this) {
        if (!left) {
          left = true;
          if (unfinished == null) {
            unfinished = new ArrayDeque<>(1);
          }
          unfinished.add(submission);
        }
      }
    }

    @Override
    public Context currentContext() {
      return actual.currentContext();
    }

    @Override
    public void onSubscribe(Subscription subscription) {
      upstream = subscription;
      actual.onSubscribe(this);
    }

    @Override
    public void request(long count) {
      Objects.requireNonNull(upstream).request(count);
    }

    // An operator such as next() cancels from within the signal, so it has the outcome. Any other
    // cancellation may have crossed the signal: timeout() drops a value before it cancels.
    @Override
    public void cancel() {
      if (!Thread.currentThread().equals(signalling)) {
        leaveUnfinished();
      }
      Objects.requireNonNull(upstream).cancel();
    }

    @Override
    public void onNext(Object result) {
      signalling = Thread.currentThread();
      try {
        actual.onNext(result);
      } finally {
        signalling = null;
      }
    }

    @Override
    public void onComplete() {
      signalling = Thread.currentThread();
      try {
        actual.onComplete();
      } finally {
        signalling = null;
      }
    }

    @Override
    public void onError(Throwable error) {
      if (error instanceof RequestException failure && failure.isIndeterminate()) {
        leaveUnfinished();
      }
      signalling = Thread.currentThread();
      try {
        actual.onError(error);
      } finally {
        signalling = null;
      }
    }
  }
}
