// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.snapshot;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberRemovedException;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.SnapshotStore;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.codec.Decompressor;
import io.raftwire.http.internal.codec.SnapshotHeadDecoder;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.server.Callers;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.RequestBody;
import io.raftwire.http.internal.server.RequestGuard;
import io.raftwire.http.internal.server.RequestGuard.Caller;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.Inbox;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.publisher.SynchronousSink;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** Receives snapshots (rafthttp's {@code snapshotHandler}). */
public final class SnapshotHandler {

  private static final Logger logger = LoggerFactory.getLogger(SnapshotHandler.class);
  private static final PeerChannel CHANNEL = PeerChannel.SNAPSHOT;

  // Same as etcd's snapshotLimitByte in rafthttp/http.go.
  private static final long MAX_HEAD_BYTES = 64L << 20;
  // A leader sends one snapshot at a time, but transfers may overlap after a leader change.
  private static final int MAX_CONCURRENT_TRANSFERS = 4;

  private final RaftHttpConfig config;
  private final RequestGuard guard;
  private final Callers callers;
  private final BiFunction<HttpServerRequest, Caller, Recipient> recipients;
  private final IncomingPermits permits;
  private final boolean quiet;
  private final LogLimiter lines = new LogLimiter(50, LogLimiter.INTERVAL, System::nanoTime);
  private final LogLimiter failures = new LogLimiter();

  /** Creates the handler of the local member. */
  public SnapshotHandler(RaftHttpConfig config, RequestGuard guard, Callers callers, Inbox inbox) {
    this(
        config,
        guard,
        callers,
        (request, caller) ->
            new Recipient(
                (head, body) ->
                    admit(config, caller, head)
                        .then(Mono.defer(() -> config.snapshotStore().save(head, body))),
                inbox::deliver,
                0,
                caller.id() != null && callers.isMember(caller.id())),
        new IncomingPermits(MAX_CONCURRENT_TRANSFERS),
        false);
  }

  private static Mono<Void> admit(RaftHttpConfig config, Caller caller, Message head) {
    DropReason reason = Admission.refuse(head, config.id(), caller.id());
    return reason == null
        ? Mono.empty()
        : Mono.error(
            new Refusal(HttpResponseStatus.BAD_REQUEST, "raft message refused: " + reason.label()));
  }

  /**
   * Creates a handler for several recipients.
   *
   * @param recipients selects the recipient before the body is read, or throws a {@link Refusal}
   * @param permits the limit on concurrent transfers
   * @param quiet whether this is a host, for which transfers and the lack of a permit are routine
   */
  public SnapshotHandler(
      RaftHttpConfig config,
      RequestGuard guard,
      Callers callers,
      BiFunction<HttpServerRequest, Caller, Recipient> recipients,
      IncomingPermits permits,
      boolean quiet) {
    this.config = config;
    this.guard = guard;
    this.callers = callers;
    this.recipients = recipients;
    this.permits = permits;
    this.quiet = quiet;
  }

  /**
   * The member that receives a snapshot.
   *
   * @param deliver passes the message to Raft, after the store has saved the body
   * @param group the id of its group; 0 if the transport has only one
   * @param knowsSender whether the sender is one of its peers
   */
  public record Recipient(
      SnapshotStore store,
      Function<Message, Mono<Void>> deliver,
      long group,
      boolean knowsSender) {}

  /** Handles a request to {@code /raft/snapshot}. Rejects it by failing with a {@link Refusal}. */
  public Mono<Void> handle(
      HttpServerRequest request, HttpServerResponse response, RequestBody body) {
    Caller caller = guard.caller(request);
    Transfer transfer =
        new Transfer(
            caller,
            recipients.apply(request, caller),
            body,
            PeerHeaders.isCompressed(request.requestHeaders()));
    if (!permits.tryAcquire(transfer)) {
      String busy = "already receiving " + permits.limit() + " snapshots at once";
      if (quiet) {
        throw new Refusal(HttpResponseStatus.TOO_MANY_REQUESTS, busy);
      }
      failures.warn(logger, "{}: snapshot from {} refused: {}", config.id(), caller, busy);
      throw new Refusal(HttpResponseStatus.SERVICE_UNAVAILABLE, busy);
    }
    // Release before responding: the next snapshot may follow immediately on this connection.
    return Mono.using(() -> transfer, Transfer::receive, permits::release)
        .then(response.status(HttpResponseStatus.NO_CONTENT).send());
  }

  private static Flux<ByteBuf> decompress(Flux<ByteBuf> body) {
    return Flux.using(
        Decompressor::new,
        decompressor ->
            body.map(
                    bytes -> {
                      decompressor.add(bytes);
                      return bytes.release();
                    })
                .concatMap(added -> pieces(decompressor), 0),
        Decompressor::close);
  }

  private static Flux<ByteBuf> pieces(Decompressor decompressor) {
    return Flux.<ByteBuf>generate(
        sink -> {
          ByteBuf piece = decompressor.next();
          if (piece == null) {
            sink.complete();
          } else {
            sink.next(piece);
          }
        });
  }

  /**
   * A chunk of a body, which is released once however often it is discarded. The first one that is
   * received also carries the decoded message.
   */
  record Part(@Nullable Message head, ByteBuf body, AtomicBoolean taken) {

    Part(@Nullable Message head, ByteBuf body) {
      this(head, body, new AtomicBoolean());
    }

    ByteBuf take() {
      return taken.compareAndSet(false, true) ? body : Unpooled.EMPTY_BUFFER;
    }

    void drop() {
      take().release();
    }
  }

  /** An inbound snapshot transfer. */
  private final class Transfer implements IncomingPermits.Holder {

    private final Caller caller;
    private final Recipient recipient;
    private final SnapshotHeadDecoder decoder =
        new SnapshotHeadDecoder(Math.min(MAX_HEAD_BYTES, config.maxMessageBytes()));
    private final RequestBody content;
    private final boolean compressed;
    private final Sinks.Empty<Void> displaced = Sinks.empty();
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean ended = new AtomicBoolean();
    private boolean headRead;
    private boolean saved;
    private long headBytes;
    // Guarded by this.
    private boolean started;
    private long receivedBytes;
    // switchOnFirst leaks the first part if the request fails before the store has subscribed.
    private volatile Part first = new Part(null, Unpooled.EMPTY_BUFFER);

    Transfer(Caller caller, Recipient recipient, RequestBody content, boolean compressed) {
      this.compressed = compressed;
      this.recipient = recipient;
      this.caller = caller;
      this.content = content;
    }

    @Override
    public long group() {
      return recipient.group();
    }

    @Override
    public boolean isFromMember() {
      return recipient.knowsSender();
    }

    @Override
    public boolean isSlow() {
      return content.isSlow();
    }

    @Override
    public boolean isReceived() {
      return content.isComplete();
    }

    @Override
    public void displace() {
      Refusal refusal =
          new Refusal(
              HttpResponseStatus.SERVICE_UNAVAILABLE,
              "displaced by another snapshot, because it is too slow or its sender is unknown");
      try {
        content.channel().eventLoop().execute(() -> displaced.tryEmitError(refusal));
      } catch (RejectedExecutionException e) {
        // The event loop has shut down, which closed the connection.
      }
    }

    /** Saves and delivers the snapshot. Completes when Raft has accepted it. */
    Mono<Void> receive() {
      return content
          .parts()
          .takeUntilOther(displaced.asMono())
          .handle(this::split)
          .switchOnFirst(
              (signal, parts) -> {
                Part part = signal.get();
                Message head = part == null ? null : part.head();
                return head == null
                    ? parts.then(
                        Mono.<Void>error(() -> new IOException("unexpected end of the body")))
                    : save(head, parts.map(Part::take));
              })
          .doOnDiscard(Part.class, Part::drop)
          .then()
          .onErrorMap(this::refused)
          .doOnCancel(
              () -> {
                if (ended(Reason.BROKEN)) {
                  failures.warn(
                      logger,
                      "{}: snapshot from {} aborted: the sender disconnected",
                      config.id(),
                      caller);
                }
              })
          .doFinally(signal -> first.drop());
    }

    private void split(ByteBuf bytes, SynchronousSink<Part> sink) {
      if (caller.member() != null) {
        caller.member().seen();
      }
      if (headRead) {
        sink.next(new Part(null, bytes.retain()));
        return;
      }
      int readable = bytes.readableBytes();
      Message head = decoder.decode(bytes, content::hold);
      headBytes += readable - bytes.readableBytes();
      if (head == null) {
        content.hold(decoder.heldBytes());
      } else {
        content.streamRest();
        headRead = true;
        long announced = content.announcedBytes();
        start(compressed || announced < 0 ? -1 : announced - headBytes);
        first = new Part(head, bytes.retain());
        sink.next(first);
      }
    }

    /** Records the start once. The body's size is known only after the message before it. */
    private synchronized void start(long size) {
      if (!started) {
        started = true;
        caller.recorder().snapshotStarted(Direction.RECEIVE, size);
      }
    }

    // As at the sender, this counts the uncompressed body without the message that precedes it.
    private synchronized void count(ByteBuf body) {
      // The store's thread may still be decompressing, and would leave progress after the end.
      if (!ended.get()) {
        receivedBytes += body.readableBytes();
        caller.recorder().snapshotProgress(Direction.RECEIVE, body.readableBytes());
      }
    }

    private Mono<Void> save(Message head, Flux<ByteBuf> body) {
      if (head.getType() != MessageType.MsgSnap) {
        return Mono.error(new Refusal(HttpResponseStatus.BAD_REQUEST, "wrong raft message type"));
      }
      return recipient
          .store()
          .save(head, (compressed ? decompress(body) : body).doOnNext(this::count))
          .switchIfEmpty(Mono.error(() -> new IllegalStateException("the store emitted no length")))
          .doOnNext(bytes -> saved = true)
          .flatMap(
              bytes ->
                  recipient.deliver().apply(head).doOnSuccess(accepted -> succeeded(head, bytes)));
    }

    private void succeeded(Message head, long bodyBytes) {
      long messageBytes = head.getSerializedSize() + bodyBytes;
      if (caller.id() != null) {
        callers.seen(caller.id());
      }
      caller.recorder().received(CHANNEL, MessageClass.SNAPSHOT, 1, messageBytes);
      ended(null);
      if (quiet) {
        logger.debug("{}: received a snapshot of {} bytes from {}", config.id(), bodyBytes, caller);
        return;
      }
      lines.info(
          logger,
          "{}: received snapshot {} of {} bytes from {} in {} ms",
          config.id(),
          Long.toUnsignedString(head.getSnapshot().getMetadata().getIndex()),
          bodyBytes,
          caller,
          elapsed().toMillis());
    }

    private Refusal refused(Throwable cause) {
      Refusal refusal = refusal(cause);
      if (ended(Failures.of(CHANNEL, "receive", cause).reason())) {
        failures.warn(
            logger,
            "{}: snapshot from {} refused: {}",
            config.id(),
            caller,
            Failures.printable(Failures.text(cause)));
      }
      return refusal;
    }

    private Refusal refusal(Throwable cause) {
      if (cause instanceof Refusal refusal) {
        return refusal;
      }
      if (cause instanceof MemberRemovedException) {
        return new Refusal(HttpResponseStatus.FORBIDDEN, String.valueOf(cause.getMessage()));
      }
      if (!headRead || cause instanceof CorruptStreamException) {
        return new Refusal(
            HttpResponseStatus.BAD_REQUEST,
            "failed to decode raft message (" + Failures.publicText(cause) + ")");
      }
      if (!saved
          && (content.isBroken()
              || cause instanceof StreamCorruptedException
              || cause instanceof IllegalArgumentException)) {
        return new Refusal(
            HttpResponseStatus.BAD_REQUEST,
            "failed to save KV snapshot ("
                + (content.isBroken() ? Failures.publicText(cause) : "malformed body")
                + ")");
      }
      return new Refusal(
          HttpResponseStatus.INTERNAL_SERVER_ERROR,
          (saved ? "failed to process raft message (" : "failed to save KV snapshot (")
              + Failures.publicText(cause)
              + ")");
    }

    /** Records the outcome and returns true, unless the transfer has already terminated. */
    private synchronized boolean ended(@Nullable Reason reason) {
      if (!ended.compareAndSet(false, true)) {
        return false;
      }
      // A transfer that fails within its message would otherwise make the in-flight gauge negative.
      start(-1);
      caller.recorder().snapshotEnded(Direction.RECEIVE, receivedBytes, elapsed(), reason);
      if (reason != null) {
        caller.recorder().receiveFailed(CHANNEL);
      }
      return true;
    }

    private Duration elapsed() {
      return Duration.ofNanos(System.nanoTime() - startNanos);
    }
  }
}
