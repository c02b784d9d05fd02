// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire;

import io.netty.buffer.ByteBuf;
import io.raftwire.Raft.SnapshotStatus;
import io.raftwire.RaftTransport.Selection;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.SharedOutcome;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import org.reactivestreams.Publisher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Connects a {@link Raft} engine to a transport: subscribes the engine to the inbound fluxes,
 * routes its outgoing flux to the peers, and reports losses back to it.
 *
 * <pre>{@code
 * RaftBinding binding = RaftBinding.bind(engine::step, transport);
 * transport.start().then(binding.send(engine.messages())).subscribe();
 * }</pre>
 *
 * All methods may be called from any thread, and none blocks.
 */
public final class RaftBinding implements Disposable {

  private static final Logger log = LoggerFactory.getLogger(RaftBinding.class);

  // A remote client can cause any number of rejections.
  private final LogLimiter rejections = new LogLimiter();
  private final Map<MemberId, Object> snapshotFailures = new ConcurrentHashMap<>();
  private final Raft raft;
  private final RaftTransport transport;
  private final Disposable.Composite subscriptions = Disposables.composite();
  private final SharedOutcome<Void> disposed = new SharedOutcome<>();

  private RaftBinding(Raft raft, RaftTransport transport) {
    this.raft = raft;
    this.transport = transport;
  }

  /**
   * Subscribes an engine that processes one message at a time. Call it before {@link
   * RaftTransport#start}, so that no event is missed.
   */
  public static RaftBinding bind(Raft raft, RaftTransport transport) {
    return bind(raft, transport, 1);
  }

  /**
   * Subscribes an engine that queues messages for its own thread and processes them in batches.
   *
   * @param concurrency the maximum number of {@link Raft#process} results that may be pending, at
   *     least 1. It applies separately to forwarded proposals and to all other messages. Further
   *     messages wait in the transport, which stops reading from the peers.
   * @throws IllegalArgumentException if {@code concurrency} is less than 1
   */
  public static RaftBinding bind(Raft raft, RaftTransport transport, int concurrency) {
    Objects.requireNonNull(raft, "raft");
    Objects.requireNonNull(transport, "transport");
    if (concurrency < 1) {
      throw new IllegalArgumentException("concurrency: " + concurrency + " (expected: >= 1)");
    }
    RaftBinding binding = new RaftBinding(raft, transport);
    transport.removedMembers(raft::isIdRemoved);
    // In this order, no proposal ever enters the sequence of the other messages.
    Disposable proposals =
        raft.holdsProposals()
            ? binding.process(transport.deliveries(Selection.PROPOSALS), concurrency)
            : Disposables.disposed();
    Disposable others = binding.process(transport.deliveries(Selection.ALL), concurrency);
    binding.subscriptions.add(
        () -> {
          others.dispose();
          proposals.dispose();
        });
    binding.subscriptions.add(transport.events().subscribe(binding::onEvent));
    return binding;
  }

  /**
   * Routes each of the engine's outgoing messages to the peer in its {@code to}, on the emitting
   * thread. Demand is unbounded, so a slow or dead peer delays neither the engine nor another peer:
   * a message that does not fit into its peer's lane is dropped and reported through {@link
   * Raft#reportDropped}. A MsgSnap is sent with its {@link Raft#snapshotFile}, if it has one, and
   * reported through {@link Raft#reportSnapshot}.
   *
   * @return a cold {@code Mono} that terminates with the publisher, or completes and cancels the
   *     publisher when this binding is disposed
   */
  @CheckReturnValue
  public Mono<Void> send(Publisher<Message> messages) {
    Objects.requireNonNull(messages, "messages");
    // In doOnNext, the caller's onErrorContinue would skip a message whose offer has failed.
    return Flux.from(messages)
        .takeUntilOther(disposed.mono())
        .all(
            message -> {
              offer(message);
              return true;
            })
        .then();
  }

  /** Routes one message at once, as {@link #send(Publisher)} does. */
  public void offer(Message message) {
    Objects.requireNonNull(message, "message");
    if (message.getType() == MessageType.MsgSnap) {
      raft.snapshotFile(message.getSnapshot())
          .ifPresentOrElse(
              file -> offerSnapshot(message, file),
              () -> track(message, transport.sendSnapshot(message)));
      return;
    }
    SendOutcome outcome = transport.offer(message);
    if (!outcome.queued()) {
      report(() -> raft.reportDropped(message, outcome));
    }
  }

  /**
   * Starts to send a MsgSnap with a body, and reports the result through {@link
   * Raft#reportSnapshot}.
   *
   * @param body the transport releases each buffer that it emits, but may never subscribe
   */
  public void offerSnapshot(Message snapshot, Publisher<ByteBuf> body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    track(snapshot, transport.sendSnapshot(snapshot, body));
  }

  /**
   * Starts to send a MsgSnap with a file as its body, and reports the result through {@link
   * Raft#reportSnapshot}. The file must not change until then.
   */
  public void offerSnapshot(Message snapshot, Path body) {
    Objects.requireNonNull(snapshot, "snapshot");
    Objects.requireNonNull(body, "body");
    track(snapshot, transport.sendSnapshot(snapshot, body));
  }

  /**
   * Cancels the inbound and outgoing subscriptions; a message that the engine is still processing
   * counts as failed. The transport and snapshot transfers continue, and another engine may be
   * bound.
   */
  @Override
  public void dispose() {
    subscriptions.dispose();
    disposed.close(Mono.empty());
  }

  /**
   * Like {@link #dispose}, but leaves the outgoing subscriptions, whose completion runs the
   * application's code.
   *
   * @hidden
   */
  @InternalApi
  public void disposeInbound() {
    subscriptions.dispose();
  }

  @Override
  public boolean isDisposed() {
    return subscriptions.isDisposed();
  }

  // ---- inbound ----------------------------------------------------------------------------------

  // Nothing is prefetched: a message that the engine has not seen stays in the transport.
  private Disposable process(Flux<Delivery> deliveries, int concurrency) {
    return deliveries
        .flatMap(this::process, concurrency)
        .doOnDiscard(Delivery.class, RaftBinding::abandon)
        .subscribe(ignored -> {}, this::onInboundError);
  }

  private Mono<Void> process(Delivery delivery) {
    return callProcess(delivery.message())
        .doOnSuccess(ignored -> delivery.acknowledge())
        .doOnCancel(() -> abandon(delivery))
        .onErrorResume(cause -> Mono.fromRunnable(() -> reject(delivery, cause)));
  }

  // Mono.defer would rethrow a LinkageError or a StackOverflowError into the transport.
  private Mono<Void> callProcess(Message message) {
    try {
      return Objects.requireNonNull(raft.process(message), "process returned null");
    } catch (Throwable e) {
      return Mono.error(e);
    }
  }

  private void reject(Delivery delivery, Throwable cause) {
    // A removed member keeps sending until it learns of its removal, which is no fault.
    if (!(cause instanceof MemberRemovedException)) {
      rejections.warn(
          log,
          "{}: Raft failed to process {} from {}: {}",
          transport.id(),
          delivery.message().getType(),
          MemberId.of(delivery.message().getFrom()),
          cause.toString());
    }
    delivery.fail(cause);
  }

  // The sender of a POST gets its response now instead of running into a timeout.
  private static void abandon(Delivery delivery) {
    delivery.fail(new CancellationException("the Raft binding was disposed"));
  }

  private void onInboundError(Throwable cause) {
    log.error("{}: Raft no longer receives messages", transport.id(), cause);
    report(() -> raft.reportError(cause));
  }

  // ---- reports ----------------------------------------------------------------------------------

  private void track(Message snapshot, Mono<Void> transfer) {
    MemberId peer = MemberId.of(snapshot.getTo());
    transfer.subscribe(
        ignored -> {},
        cause -> {
          logFailure(peer, cause);
          report(() -> raft.reportSnapshot(peer, SnapshotStatus.FAILURE));
        },
        () -> {
          snapshotFailures.remove(peer);
          report(() -> raft.reportSnapshot(peer, SnapshotStatus.FINISH));
        });
  }

  // An engine repeats a snapshot until it arrives, so only a new kind of failure gets a warning.
  private void logFailure(MemberId peer, Throwable cause) {
    Object kind = cause instanceof LinkException link ? link.failure().reason() : cause.getClass();
    log.atLevel(kind.equals(snapshotFailures.put(peer, kind)) ? Level.DEBUG : Level.WARN)
        .log("{}: snapshot for {} failed: {}", transport.id(), peer, cause.getMessage());
  }

  private void onEvent(TransportEvent event) {
    if (event instanceof TransportEvent.PeerUnreachable) {
      report(() -> raft.reportUnreachable(event.peer()));
    } else if (event instanceof TransportEvent.MemberRemoved) {
      report(() -> raft.reportError(new MemberRemovedException(transport.id())));
    }
  }

  // A callback that throws must not cancel the flux that invoked it.
  private void report(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      log.error("{}: a Raft callback failed", transport.id(), e);
    }
  }
}
