// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder.Direction;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.codec.MessageBody;
import io.raftwire.http.internal.netty.CorruptStreamException;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.SocketMeter;
import io.raftwire.http.internal.server.Callers;
import io.raftwire.http.internal.server.Refusal;
import io.raftwire.http.internal.server.RequestBody;
import io.raftwire.http.internal.server.RequestGuard;
import io.raftwire.http.internal.server.RequestGuard.Caller;
import io.raftwire.internal.LogLimiter;
import io.raftwire.internal.flow.Admission;
import io.raftwire.internal.flow.Inbox;
import io.raftwire.internal.flow.Inbox.RaftFailedException;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** Handles messages sent by POST (rafthttp's {@code pipelineHandler}). */
public final class PipelineHandler {

  private static final Logger log = LoggerFactory.getLogger(PipelineHandler.class);

  // Go and Java write the type first, so these two bytes identify a snapshot while it arrives.
  private static final int SNAPSHOT_PREFIX =
      Message.TYPE_FIELD_NUMBER << 11 | MessageType.MsgSnap_VALUE;

  private final RaftHttpConfig config;
  private final RequestGuard guard;
  private final Callers callers;
  private final Inbox inbox;
  private final LogLimiter refusedMessage = new LogLimiter();
  private final LogLimiter unreadable = new LogLimiter();

  /** Creates the handler of the local member. */
  public PipelineHandler(RaftHttpConfig config, RequestGuard guard, Callers callers, Inbox inbox) {
    this.config = config;
    this.guard = guard;
    this.callers = callers;
    this.inbox = inbox;
  }

  /** Handles one request to {@code /raft}; fails with a {@link Refusal} if it is rejected. */
  public Mono<Void> handle(
      HttpServerRequest request, HttpServerResponse response, RequestBody body) {
    Caller caller = guard.caller(request);
    Post post = new Post(caller, body);
    return body.readAll(post::arrived)
        .map(bytes -> MessageBody.parse(bytes, body::hold))
        .doOnError(post::failed)
        .onErrorMap(cause -> unreadable(cause, caller))
        .flatMap(message -> process(message, caller, post.parsed(message)))
        .doOnSuccess(accepted -> post.ended(null))
        .doOnError(post::failed)
        .doOnCancel(post::cancelled)
        .then(response.status(HttpResponseStatus.NO_CONTENT).send());
  }

  private Throwable unreadable(Throwable cause, Caller caller) {
    unreadable.warn(
        log,
        "{}: cannot read the message posted by {}: {}",
        config.id(),
        caller,
        Failures.text(cause));
    if (cause instanceof Refusal) {
      return cause;
    }
    boolean corrupt = cause instanceof CorruptStreamException;
    return new Refusal(
        HttpResponseStatus.BAD_REQUEST,
        corrupt ? "error unmarshalling raft message" : "error reading raft message");
  }

  /** Completes when Raft has accepted the message. */
  private Mono<Void> process(Message message, Caller caller, PeerChannel channel) {
    int size = message.getSerializedSize();
    caller.recorder().received(channel, MessageClass.of(message), 1, size);
    DropReason refused = Admission.refuse(message, config.id(), caller.id());
    if (refused != null) {
      caller.recorder().dropped(channel, MessageClass.of(message), refused, 1, size);
      refusedMessage.warn(
          log,
          "{}: refused {} posted by {}: {} (from {}, to {})",
          config.id(),
          message.getType(),
          caller,
          refused.label(),
          MemberId.of(message.getFrom()),
          MemberId.of(message.getTo()));
      throw new Refusal(HttpResponseStatus.BAD_REQUEST, "raft message refused: " + refused.label());
    }
    if (caller.id() != null) {
      callers.seen(caller.id());
    }
    return inbox
        .deliver(message)
        .onErrorMap(
            MemberRemovedException.class,
            removed ->
                new Refusal(HttpResponseStatus.FORBIDDEN, String.valueOf(removed.getMessage())))
        .onErrorMap(
            RaftFailedException.class,
            failed ->
                new Refusal(
                    HttpResponseStatus.INTERNAL_SERVER_ERROR, "error processing raft message"));
  }

  /** The meters of one request. A MsgSnap counts as a snapshot transfer, with all its bytes. */
  private static final class Post {

    private final Caller caller;
    private final RequestBody body;
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean open = new AtomicBoolean(true);
    // Written on the event loop, before Raft gets the message.
    private PeerChannel channel = PeerChannel.PIPELINE;
    private long bytes;

    Post(Caller caller, RequestBody body) {
      this.caller = caller;
      this.body = body;
    }

    void arrived(ByteBuf part) {
      int size = part.readableBytes();
      if (bytes == 0 && size >= 2 && part.getShort(part.readerIndex()) == SNAPSHOT_PREFIX) {
        startSnapshot();
      }
      bytes += size;
      if (channel == PeerChannel.SNAPSHOT) {
        caller.recorder().snapshotProgress(Direction.RECEIVE, size);
      }
    }

    /** Returns the channel for which the message counts. */
    PeerChannel parsed(Message message) {
      // The prefix may have been split, or the sender has another order of fields.
      if (message.getType() == MessageType.MsgSnap && channel != PeerChannel.SNAPSHOT) {
        startSnapshot();
        caller.recorder().snapshotProgress(Direction.RECEIVE, bytes);
      }
      return channel;
    }

    private void startSnapshot() {
      channel = PeerChannel.SNAPSHOT;
      SocketMeter.assign(body.channel(), caller.recorder(), channel);
      caller.recorder().snapshotStarted(Direction.RECEIVE, body.announcedBytes());
    }

    void failed(Throwable cause) {
      ended(Failures.of(channel, "receive", cause).reason());
    }

    void cancelled() {
      if (channel == PeerChannel.SNAPSHOT) {
        ended(Reason.BROKEN);
      }
    }

    /** Records only the first outcome. */
    void ended(@Nullable Reason failure) {
      if (!open.getAndSet(false)) {
        return;
      }
      if (failure != null) {
        caller.recorder().receiveFailed(channel);
      }
      if (channel == PeerChannel.SNAPSHOT) {
        Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
        caller.recorder().snapshotEnded(Direction.RECEIVE, bytes, elapsed, failure);
      }
    }
  }
}
