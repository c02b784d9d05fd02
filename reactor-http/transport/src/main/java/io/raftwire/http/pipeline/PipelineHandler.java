// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.pipeline;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.DropReason;
import io.raftwire.MemberId;
import io.raftwire.MemberRemovedException;
import io.raftwire.MessageClass;
import io.raftwire.PeerChannel;
import io.raftwire.http.codec.MessageBody;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.netty.CorruptStreamException;
import io.raftwire.http.netty.Failures;
import io.raftwire.http.queue.Admission;
import io.raftwire.http.queue.Inbox;
import io.raftwire.http.queue.Inbox.RaftFailedException;
import io.raftwire.http.server.Callers;
import io.raftwire.http.server.Refusal;
import io.raftwire.http.server.RequestBody;
import io.raftwire.http.server.RequestGuard;
import io.raftwire.http.server.RequestGuard.Caller;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raftpb.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** Handles messages sent by POST (rafthttp's {@code pipelineHandler}). */
public final class PipelineHandler {

  private static final Logger log = LoggerFactory.getLogger(PipelineHandler.class);
  private static final PeerChannel CHANNEL = PeerChannel.PIPELINE;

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
    return body.readAll()
        .map(bytes -> MessageBody.parse(bytes, body::hold))
        .onErrorMap(cause -> unreadable(cause, caller))
        .flatMap(message -> process(message, caller))
        .then(response.status(HttpResponseStatus.NO_CONTENT).send());
  }

  private Throwable unreadable(Throwable cause, Caller caller) {
    caller.recorder().receiveFailed(CHANNEL);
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
  private Mono<Void> process(Message message, Caller caller) {
    int size = message.getSerializedSize();
    caller.recorder().received(CHANNEL, 1, size);
    DropReason refused = Admission.refuse(message, config.id(), caller.id());
    if (refused != null) {
      caller.recorder().receiveFailed(CHANNEL);
      caller.recorder().dropped(CHANNEL, MessageClass.of(message), refused, 1, size);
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
        .doOnError(cause -> caller.recorder().receiveFailed(CHANNEL))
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
}
