// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.proposal;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.RequestException.Reason;
import io.raftwire.raft.node.NodeStatus;
import io.raftwire.raft.node.StreamResult;
import io.raftwire.raft.node.internal.apply.SessionCommand.StreamTag;
import io.raftwire.raft.node.internal.support.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * One subscription to {@code proposeAll}: a go-back-N sender. Each command names its predecessor,
 * and all members skip it unless that was applied. So if one command is skipped or refused, all
 * later ones in flight are skipped too. The stream waits for them, and then sends them again.
 *
 * <p>The members also apply the successors of a rejected command, because a durable state machine
 * that replays its log no longer knows which commands it has rejected. So the stream emits their
 * results.
 *
 * <p>Events arrive on any thread, and {@link #serially} runs them one at a time.
 */
public final class ProposalStream<C> extends BaseSubscriber<C> {

  // The commands that were taken from the producer and whose results are not emitted yet.
  private static final int WINDOW = 256;

  // The heap of a command in flight, besides its data.
  private static final int OVERHEAD_BYTES = 400;

  private static final class Item {
    final ByteString command;
    final int applicationVersion;
    // Null while the command waits to be sent.
    @Nullable Proposal proposal;
    long position;
    boolean done;
    @Nullable Object result;
    @Nullable Throwable failure;

    Item(EncodedCommand encoded) {
      this.command = encoded.data();
      this.applicationVersion = encoded.applicationVersion();
    }
  }

  private final NodeContext node;
  private final Proposer raft;
  private final Mono<Void> terminated;
  private final Function<C, EncodedCommand> encoder;
  private final FluxSink<Object> sink;
  // Null unless the stream has an id.
  private final @Nullable StreamTag tag;
  private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
  private final AtomicInteger unprocessed = new AtomicInteger();

  private final Disposable.Swap termination = Disposables.swap();

  // Guarded by this. The commands that were taken from the producer and are still held.
  private int heldCommands;
  private long heldBytes;
  private boolean requested;

  // Accessed serially.
  private final ArrayDeque<Item> window = new ArrayDeque<>();
  private final ArrayDeque<Item> unsent = new ArrayDeque<>();
  private @Nullable Proposal lastSent;

  // The position of the producer's next command, in a stream that has an id.
  private long position;
  // A stream without an id fails with it, after the results of the commands in flight.
  private @Nullable CommandRejectedException rejection;

  private long finished;
  private int inFlight;
  private boolean goingBack;
  // A command has failed for good, so none after it is sent.
  private volatile boolean hasFailure;
  private boolean exhausted;
  private @Nullable Throwable producerFailure;
  private boolean closed;

  public ProposalStream(
      NodeContext node,
      Proposer raft,
      Mono<Void> terminated,
      Function<C, EncodedCommand> encoder,
      @Nullable StreamTag tag,
      long position,
      FluxSink<Object> sink) {
    this.tag = tag;
    this.position = position;
    this.node = node;
    this.raft = raft;
    this.terminated = terminated;
    this.encoder = encoder;
    this.sink = sink;
  }

  @Override
  public Context currentContext() {
    return Context.of(sink.contextView());
  }

  @Override
  protected void hookOnSubscribe(Subscription subscription) {
    sink.onCancel(
        () -> {
          cancel();
          serially(this::close);
        });
    sink.onRequest(count -> serially(() -> {}));
    termination.update(
        terminated.onErrorComplete().subscribe(null, null, () -> serially(this::stopProducer)));
    serially(() -> {});
  }

  // An idle producer has no command in flight whose failure would terminate the stream.
  private void stopProducer() {
    if (!exhausted) {
      cancel();
      exhausted = true;
      producerFailure = raft.notRunning();
    }
  }

  @Override
  protected void hookOnNext(C command) {
    // The command is encoded at once, since the producer may reuse the object. A failure reaches
    // hookOnError.
    Item item = new Item(encoder.apply(command));
    taken(item);
    serially(
        () -> {
          item.position = position++;
          window.add(item);
          if (!hasFailure) {
            unsent.add(item);
          }
        });
    // A hot producer needs demand even while another thread emits results.
    requestNext();
  }

  @Override
  protected void hookOnComplete() {
    serially(() -> exhausted = true);
  }

  @Override
  protected void hookOnError(Throwable error) {
    serially(
        () -> {
          exhausted = true;
          producerFailure = error;
        });
  }

  private void serially(Runnable event) {
    events.add(event);
    if (unprocessed.getAndIncrement() > 0) {
      return;
    }
    do {
      Runnable next = events.remove();
      try {
        if (!closed) {
          next.run();
          advance();
        }
      } catch (Throwable e) {
        fail(e);
      }
    } while (unprocessed.decrementAndGet() > 0);
    // Outside of the loop, so that other threads emit results while the producer runs.
    requestNext();
  }

  // The size of a command is unknown until it arrives, so only one is requested at a time.
  private void requestNext() {
    if (mayRequest()) {
      try {
        request(1);
      } catch (Throwable e) {
        cancel();
        hookOnError(e);
      }
    }
  }

  private synchronized boolean mayRequest() {
    boolean fits = heldCommands < WINDOW && heldBytes <= node.settings().groupBytes() / 4;
    boolean may = fits && !requested && !hasFailure;
    requested |= may;
    return may;
  }

  private synchronized void taken(Item item) {
    requested = false;
    heldCommands++;
    heldBytes += item.command.size() + OVERHEAD_BYTES;
  }

  private synchronized void released(Item item) {
    heldCommands--;
    heldBytes -= item.command.size() + OVERHEAD_BYTES;
  }

  private void advance() {
    emit();
    if (closed || rejection != null) {
      return;
    }
    if (goingBack && inFlight == 0) {
      goingBack = false;
      lastSent = null;
      unsent.clear();
      window.stream()
          .takeWhile(item -> item.failure == null)
          .filter(item -> item.proposal == null)
          .forEach(unsent::add);
    }
    while (!goingBack && !unsent.isEmpty()) {
      Item item = unsent.remove();
      lastSent = Proposal.after(lastSent, tag, item.applicationVersion);
      item.proposal = lastSent;
      inFlight++;
      attempt(item);
    }
  }

  private void emit() {
    for (Item first; !closed && (first = window.peek()) != null && first.done; ) {
      if (first.failure instanceof CommandRejectedException rejected) {
        rejection = rejection == null ? rejected : rejection;
      } else if (first.failure != null) {
        if (first.failure instanceof RequestException failure) {
          node.recorder().failed(failure.reason());
        }
        fail(first.failure);
        return;
      }
      if (first.result != null && sink.requestedFromDownstream() == 0) {
        return;
      }
      window.remove();
      released(first);
      if (first.result != null) {
        sink.next(first.result);
      }
    }
    if (!closed && rejection != null && (window.isEmpty() || window.element().proposal == null)) {
      // The next command is not in flight, so none after it is applied.
      fail(rejection);
    } else if (!closed && exhausted && window.isEmpty()) {
      if (producerFailure != null) {
        fail(producerFailure);
      } else {
        close();
        sink.complete();
      }
    }
  }

  private void attempt(Item item) {
    long finishedBefore = finished;
    long appliedBefore = raft.status().appliedIndex();
    long startedAt = node.now();
    Proposal proposal = Objects.requireNonNull(item.proposal);
    raft.propose(
        proposal,
        item.command,
        (result, error) -> {
          if (error == null) {
            node.recorder().succeeded(Duration.ofNanos(node.now() - startedAt));
            serially(
                () ->
                    finish(
                        item,
                        tag == null ? result : new StreamResult<>(item.position, result, null),
                        null));
          } else {
            serially(() -> failed(item, proposal.explain(error), finishedBefore, appliedBefore));
          }
        });
  }

  private void finish(Item item, @Nullable Object result, @Nullable Throwable failure) {
    item.done = true;
    item.result = result;
    item.failure = failure;
    hasFailure |= failure != null;
    goingBack |= failure != null;
    finished++;
    inFlight--;
  }

  private void failed(Item item, Throwable error, long finishedBefore, long appliedBefore) {
    if (Objects.requireNonNull(item.proposal).isSkip(error)) {
      goBack(item);
    } else if (tag != null && error instanceof CommandRejectedException rejected) {
      finish(item, new StreamResult<>(item.position, null, rejected), null);
    } else if (!(error instanceof RequestException failure)) {
      finish(item, null, error);
    } else if (failure.reason() == Reason.OVERLOADED) {
      goingBack |= !failure.isIndeterminate();
      if (failure.isIndeterminate() || isOldest(item)) {
        afterDelay(
            () -> {
              if (raft.isRunning()) {
                retry(item, failure);
              } else {
                RequestException stopped = raft.notRunning();
                finish(
                    item,
                    null,
                    new RequestException(
                        stopped.reason(),
                        failure.isIndeterminate(),
                        String.valueOf(stopped.getMessage()),
                        stopped.getCause()));
              }
            });
      } else {
        goBack(item);
      }
    } else if ((failure.reason() == Reason.TIMEOUT || failure.reason() == Reason.NO_LEADER)
        && (!isOldest(item) || finished > finishedBefore || isWorkingOffBacklog(appliedBefore))) {
      retry(item, failure);
    } else {
      finish(item, null, error);
    }
  }

  // A command that waits to be sent again cannot time out, so it does not count.
  private boolean isOldest(Item item) {
    return window.stream()
        .filter(each -> !each.done && each.proposal != null)
        .limit(1)
        .anyMatch(item::equals);
  }

  private boolean isWorkingOffBacklog(long appliedBefore) {
    NodeStatus status = raft.status();
    return status.appliedIndex() > appliedBefore && status.commitIndex() > status.appliedIndex();
  }

  private void retry(Item item, RequestException failure) {
    if (failure.isIndeterminate()) {
      attempt(item);
    } else {
      goBack(item);
    }
  }

  private void goBack(Item item) {
    item.proposal = null;
    goingBack = true;
    inFlight--;
  }

  private void afterDelay(Runnable event) {
    pause(node, terminated).subscribe(null, null, () -> serially(event));
  }

  /** Completes when a refused command should be tried again, or the node has terminated. */
  public static Mono<Void> pause(NodeContext node, Mono<Void> terminated) {
    // A node that terminates discards its timers.
    return Mono.firstWithSignal(
            terminated,
            Mono.delay(
                    node.settings().heartbeatInterval(), node.scheduler(Environment.Pool.RESULTS))
                .then())
        .onErrorComplete();
  }

  private void fail(Throwable error) {
    close();
    sink.error(error);
  }

  private void close() {
    closed = true;
    termination.dispose();
    cancel();
    for (Item item : window) {
      if (item.proposal != null) {
        item.proposal.withdraw();
      }
    }
    window.clear();
    unsent.clear();
  }
}
