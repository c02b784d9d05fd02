// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.pipeline;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.DropReason;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.MessageClass;
import io.raftwire.Payloads;
import io.raftwire.PeerChannel;
import io.raftwire.PeerRecorder;
import io.raftwire.PeerUrl;
import io.raftwire.http.internal.codec.MessageBody;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.headers.Extensions;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.netty.LateSignals;
import io.raftwire.http.internal.queue.Lane;
import io.raftwire.http.internal.remote.PeerResponses;
import io.raftwire.http.internal.remote.ProgressTimeout;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.internal.TransportThreads;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.reactivestreams.Publisher;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Sends messages to one peer by POST: a lane, and a {@code flatMap} that bounds concurrency. Bulk
 * payloads have a lane and a request of their own, because an urgent payload would otherwise wait
 * for those that are queued or in flight.
 */
public final class Pipeline {

  private static final PeerChannel CHANNEL = PeerChannel.PIPELINE;
  static final String PATH = "/raft";
  private static final LinkFailure STOPPED =
      LinkFailure.of(CHANNEL, "post", Reason.LOCAL, "the pipeline was stopped");

  // Match pipelineBufSize and connPerPipeline in rafthttp's pipeline.go.
  private static final int LANE_MESSAGES = 64;
  private static final int CONCURRENCY = 4;

  // A large message is copied off-heap one piece at a time, as it is written.
  private static final int PIECE_BYTES = 64 * 1024;

  private final RemoteMember member;
  private final HttpClients clients;
  private final Lane lane;
  private final Lane bulkLane;
  private final Sinks.Empty<Void> drained = Sinks.empty();
  private final AtomicBoolean started = new AtomicBoolean();
  private final Disposable.Swap running = Disposables.swap();

  /**
   * Creates a pipeline that does not send until {@link #start} is called.
   *
   * @param onCapacity called when a lane has free capacity again
   */
  public Pipeline(RemoteMember member, HttpClients clients, Runnable onCapacity) {
    this.member = member;
    this.clients = clients;
    long laneBytes = member.config().laneBytes();
    this.lane = new Lane(CHANNEL, LANE_MESSAGES, laneBytes, member.recorder(), onCapacity);
    this.bulkLane = new Lane(CHANNEL, LANE_MESSAGES, laneBytes, member.recorder(), onCapacity);
    member.recorder().lane(CHANNEL, new Gauges(lane, bulkLane));
  }

  private record Gauges(Lane first, Lane second) implements PeerRecorder.Lane {
    @Override
    public long messages() {
      return first.messages() + second.messages();
    }

    @Override
    public long bytes() {
      return first.bytes() + second.bytes();
    }
  }

  /** Returns the queue for a message. */
  public Lane lane(Message message) {
    return message.getType() == MessageType.MsgBulkPayload ? bulkLane : lane;
  }

  /** Starts sending. Idempotent. */
  public void start() {
    if (started.compareAndSet(false, true)) {
      running.update(
          lane.flux()
              .flatMap(this::postOrDrop, CONCURRENCY)
              .mergeWith(bulkLane.flux().flatMap(this::postOrDrop, 1))
              .doOnDiscard(Message.class, message -> dropped(message, DropReason.REMOVED))
              .doOnComplete(drained::tryEmitEmpty)
              .subscribe());
    }
  }

  /**
   * Sends the queued messages until the timeout expires, and drops the rest.
   *
   * @return a mono that completes when no request is in flight
   */
  public Mono<Void> stop(Duration drain) {
    return Mono.defer(
            () -> {
              lane.completeWhenDrained();
              bulkLane.completeWhenDrained();
              return started.get()
                  ? drained.asMono().timeout(drain, Mono.empty(), TransportThreads.TIMER)
                  : Mono.empty();
            })
        .then(
            Mono.fromRunnable(
                () -> {
                  running.dispose();
                  close(lane);
                  close(bulkLane);
                }));
  }

  private void close(Lane stopped) {
    Lane.Dropped dropped = stopped.close(DropReason.REMOVED);
    member.reportDrops(CHANNEL, DropReason.REMOVED, dropped.messages(), dropped.bytes());
  }

  private Mono<Void> postOrDrop(Message message) {
    return Mono.defer(() -> new Post(message).send());
  }

  private void dropped(Message message, DropReason reason) {
    int size = message.getSerializedSize();
    member.dropped(CHANNEL, MessageClass.of(message), reason, 1, size);
  }

  /** The request for one message. */
  private final class Post {

    private final Message message;
    private final PeerUrl url = member.urls().pick();
    // A stop can race with the response, and would record a second outcome.
    private final AtomicBoolean open = new AtomicBoolean(true);
    private volatile PeerRecorder.Request request = PeerRecorder.Request.UNOBSERVED;

    Post(Message message) {
      this.message = message;
    }

    /** Completes when the peer's Raft has accepted the message, or the message is dropped. */
    Mono<Void> send() {
      Mono<Void> exchange =
          clients
              .pooled(url, CHANNEL)
              .headers(this::head)
              .post()
              .uri(Payloads.isPayload(message) ? Extensions.PATH : PATH)
              .send(body(message))
              .response(
                  (response, body) ->
                      PeerResponses.checkPostResponse(member, CHANNEL, response, body))
              .then();
      return ProgressTimeout.limit(exchange, member, CHANNEL, () -> 0)
          .doOnSuccess(accepted -> succeeded())
          .doOnError(cause -> failed(Failures.of(CHANNEL, "post", cause)))
          .onErrorComplete()
          .doOnCancel(() -> drop(DropReason.REMOVED, STOPPED))
          .contextWrite(LateSignals.context());
    }

    private void head(HttpHeaders headers) {
      headers.set(HttpHeaderNames.CONTENT_TYPE, "application/protobuf");
      headers.set(HttpHeaderNames.CONTENT_LENGTH, message.getSerializedSize());
      request = member.recorder().request(CHANNEL, headers::set);
    }

    private void succeeded() {
      if (open.getAndSet(false)) {
        member.seen();
        member.status().postSucceeded(CHANNEL);
        member.recorder().sent(CHANNEL, MessageClass.of(message), 1, message.getSerializedSize());
        request.ended(null);
      }
    }

    private void failed(LinkFailure cause) {
      member.urls().failed(url);
      member.status().failed(cause);
      member.recorder().sendFailed(CHANNEL);
      drop(DropReason.POST_FAILED, cause);
      member.unreachable(cause);
    }

    private void drop(DropReason reason, LinkFailure cause) {
      if (open.getAndSet(false)) {
        request.ended(cause);
        dropped(message, reason);
      }
    }
  }

  private static Publisher<ByteBuf> body(Message message) {
    // Reactor Netty writes a Mono together with the request's head, which saves a system call.
    if (message.getSerializedSize() <= PIECE_BYTES) {
      return Mono.fromSupplier(() -> Unpooled.wrappedBuffer(message.toByteArray()));
    }
    return Flux.defer(() -> Flux.fromIterable(MessageBody.pieces(message, PIECE_BYTES)));
  }
}
