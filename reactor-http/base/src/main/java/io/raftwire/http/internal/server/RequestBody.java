// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.ReferenceCountUtil;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.http.internal.netty.GrowingArray;
import io.raftwire.http.internal.server.ReceiveBudget.Share;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.netty.http.server.HttpServerRequest;

/**
 * The body of one request, within the limits of its {@link Endpoint}. What it holds stays charged
 * to the transport's budget until the request terminates. Used on the connection's event loop,
 * unless a method says otherwise.
 */
public final class RequestBody {

  // A body that is slower than this for two link timeouts does not keep what others need.
  private static final int MIN_BYTES_PER_LINK_TIMEOUT = 1024;

  private final HttpServerRequest request;
  private final Channel channel;
  private final Endpoint.Body kind;
  private final long maxBytes;
  private final long announcedBytes;
  private final long timeoutNanos;
  private final Share share;
  private final ReceiveBudget.Account account;
  private long heldBytes;
  private long heldParts;
  private long receivedBytes;
  private volatile long slowAfterNanos;
  private volatile boolean complete;
  private volatile boolean broken;

  /**
   * Creates the body of a request that has just begun.
   *
   * @throws Refusal if the announced length is over the limit
   */
  public RequestBody(
      HttpServerRequest request,
      Endpoint endpoint,
      RaftHttpConfig config,
      ReceiveBudget budget,
      Share share) {
    this.request = request;
    this.channel = AcceptedConnection.channel(request);
    this.kind = endpoint.body();
    this.maxBytes = kind.maxBytes(config);
    this.announcedBytes =
        Long.parseLong(request.requestHeaders().get(HttpHeaderNames.CONTENT_LENGTH, "-1"));
    if (announcedBytes > maxBytes) {
      throw tooLarge();
    }
    this.timeoutNanos = config.linkTimeout().toNanos();
    this.slowAfterNanos = System.nanoTime() + 2 * timeoutNanos;
    this.share = share;
    this.account = budget.open();
  }

  /** Returns the request's connection. */
  public Channel channel() {
    return channel;
  }

  /** Returns the request's {@code Content-Length}, or -1 if it has none. */
  public long announcedBytes() {
    return announcedBytes;
  }

  /** Charges the body and the connection's responses to the owner of a part of the budget. */
  public void chargeTo(Object owner) {
    account.chargeTo(owner);
    AcceptedConnection.of(channel).chargeTo(owner);
  }

  /** Reads the whole body. Fails with a {@link Refusal} if it violates a limit. */
  public Mono<byte[]> readAll() {
    return readAll(part -> {});
  }

  /** Like {@link #readAll()}, and passes each part to an observer, which must not consume it. */
  public Mono<byte[]> readAll(Consumer<ByteBuf> observer) {
    int expected = (int) (announcedBytes < 0 ? maxBytes : announcedBytes);
    // The bytes are copied, because a small part would pin the large buffer that it was read into.
    return parts()
        .collect(
            GrowingArray::new,
            (array, part) -> {
              observer.accept(part);
              array.append(part, part.readableBytes(), expected);
              hold(array.capacity());
            })
        .map(GrowingArray::take);
  }

  /** Emits the parts of the body, each valid until its {@code onNext} returns. */
  public Flux<ByteBuf> parts() {
    return request
        .receive()
        .doOnError(cause -> broken = true)
        .doOnNext(part -> arrived(part.readableBytes()))
        .doOnComplete(() -> complete = true);
  }

  /**
   * Applies the limits to a body that the application reads from the request by itself.
   *
   * @return never completes; fails with a {@link Refusal} if the body violates a limit
   */
  public Mono<Void> supervise() {
    Sinks.Empty<Void> violation = Sinks.empty();
    ChannelHandler supervisor =
        new ChannelInboundHandlerAdapter() {
          private boolean refused;

          @Override
          public void channelRead(ChannelHandlerContext ctx, Object message) {
            try {
              if (!refused && message instanceof HttpContent part && part.content().isReadable()) {
                arrived(part.content().readableBytes());
                hold(receivedBytes);
              }
            } catch (Refusal refusal) {
              refused = true;
              violation.tryEmitError(refusal);
            }
            if (refused) {
              ReferenceCountUtil.release(message);
            } else {
              ctx.fireChannelRead(message);
            }
          }
        };
    // Reactor Netty removes the handler when the request terminates.
    request.withConnection(connection -> connection.addHandlerLast("raftwire.body", supervisor));
    return violation.asMono();
  }

  // The body has a credit of time, at most two link timeouts, and each MIN_BYTES_PER_LINK_TIMEOUT
  // adds one. Without credit it is slow: a snapshot may then lose its permit, and a body that is
  // charged to the budget is refused with its next small part.
  private void arrived(int bytes) {
    receivedBytes += bytes;
    if (receivedBytes > maxBytes) {
      throw tooLarge();
    }
    long now = System.nanoTime();
    long remaining = slowAfterNanos - now;
    if (remaining < 0
        && heldBytes > ReceiveBudget.FREE_BYTES
        && bytes < MIN_BYTES_PER_LINK_TIMEOUT) {
      throw new Refusal(HttpResponseStatus.REQUEST_TIMEOUT, "the body arrives too slowly");
    }
    double earned = (double) bytes / MIN_BYTES_PER_LINK_TIMEOUT * timeoutNanos;
    slowAfterNanos = now + (long) Math.min(2.0 * timeoutNanos, Math.max(0, remaining) + earned);
  }

  /**
   * Charges the bytes that the handler holds, after it has added a part to an incomplete message.
   *
   * @throws Refusal if they exceed the budget, or arrive as a flood of tiny chunks
   */
  public void hold(long bytes) {
    heldBytes = bytes;
    if (AcceptedConnection.isChunkFlood(++heldParts, receivedBytes)) {
      throw new Refusal(HttpResponseStatus.BAD_REQUEST, "a message in too many chunks");
    }
    if (!account.hold(share, bytes)) {
      throw new Refusal(
          HttpResponseStatus.SERVICE_UNAVAILABLE, "no memory for further incoming messages");
    }
  }

  /** Notes that the rest is streamed, so that it may be slow. What is held stays charged. */
  public void streamRest() {
    heldBytes = 0;
  }

  /** Returns whether the client, and not backpressure, keeps the body slow. Thread-safe. */
  public boolean isSlow() {
    return System.nanoTime() - slowAfterNanos > 0 && channel.config().isAutoRead();
  }

  /** Returns whether the last byte has been read. Thread-safe. */
  public boolean isComplete() {
    return complete;
  }

  /** Returns whether the body was truncated, malformed or stalled. Thread-safe. */
  public boolean isBroken() {
    return broken;
  }

  /** Returns the held bytes to the budget. Thread-safe. */
  public void close() {
    account.close();
  }

  private Refusal tooLarge() {
    return new Refusal(
        HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
        switch (kind) {
          case MESSAGE -> "raft message over " + maxBytes + " bytes";
          case CONTROL -> "control request: too large (expected: at most " + maxBytes + " bytes)";
          default -> "body: too large (expected: at most " + maxBytes + " bytes)";
        });
  }
}
