// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.client.internal;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.group.GroupResponse.Status;
import io.raftwire.http.internal.server.LingeringClose;
import io.raftwire.internal.TransportThreads;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.netty.http.server.HttpServerResponse;

/** Writes the response to a single request for a watch or a feed, on its event loop. */
final class StreamResponse {

  // A keepalive is an empty line among the values of a watch.
  private static final GroupResponse KEEPALIVE = GroupResponse.ok(null);

  private final HttpHeaders request;
  private final HttpServerResponse response;
  private final Channel channel;
  private final Duration keepalive;
  // Null for a watch.
  private final @Nullable ServerSentEvents events;
  private boolean writing;

  /** Creates a response, given the interval of its keepalives. */
  StreamResponse(
      GroupRequest stream,
      HttpHeaders request,
      HttpServerResponse response,
      Channel channel,
      Duration keepalive) {
    this.request = request;
    this.response = response;
    this.channel = channel;
    this.keepalive = keepalive;
    this.events =
        stream instanceof GroupRequest.Feed feed
            ? new ServerSentEvents(feed.position() != 0)
            : null;
  }

  /** Writes values or pages up to the first failure. */
  Mono<Void> write(Flux<GroupResponse> values) {
    Scheduler loop = Schedulers.fromExecutor(channel.eventLoop());
    // One write at a time, and no prefetch: a value that waits for the client would not be charged.
    Mono<Void> written =
        values
            .takeUntil(one -> !one.isOk())
            .concatMap(one -> Mono.defer(() -> write(one)).subscribeOn(loop), 0)
            .then();
    Mono<Void> keepalives =
        Flux.interval(keepalive, TransportThreads.TIMER)
            .onBackpressureDrop()
            .concatMap(_ -> Mono.defer(this::keepAlive).subscribeOn(loop), 0)
            .then();
    return Mono.firstWithSignal(keepalives, written)
        // The status is sent already, so only the missing last chunk can report the failure.
        .onErrorResume(
            _ -> Mono.fromRunnable(() -> LingeringClose.closeAtOnce(channel)).then(Mono.never()));
  }

  private Mono<Void> write(GroupResponse one) {
    if (!response.hasSentHeaders()) {
      // A cache could otherwise store a 410, or pass one principal's feed to another.
      response.header(HttpHeaderNames.CACHE_CONTROL, "no-store");
      if (!one.isOk() && (events == null || !ServerSentEvents.staysInStream(one, request))) {
        return GroupHandler.send(one, "", response);
      }
      response
          .header(GroupProtocol.STATUS, Status.OK.name())
          .header(GroupProtocol.KEEPALIVE, Long.toString(keepalive.toMillis()))
          .header(GroupProtocol.NO_BUFFERING, "no")
          .header(
              HttpHeaderNames.CONTENT_TYPE,
              events == null ? "application/x-ndjson" : ServerSentEvents.MEDIA_TYPE);
    }
    writing = true;
    return (events == null ? Flux.just(GroupProtocol.line(one)) : events.text(one))
        .concatMap(this::send, 0)
        .then(Mono.fromRunnable(() -> writing = false));
  }

  // Between two parts of a page, a keepalive would split an event.
  private Mono<Void> keepAlive() {
    return writing || !response.hasSentHeaders()
        ? Mono.empty()
        : send(events == null ? GroupProtocol.line(KEEPALIVE) : events.keepalive());
  }

  private Mono<Void> send(ByteBuf chunk) {
    // Not a Mono, which Reactor Netty would send as the whole body.
    return response.send(Flux.just(chunk)).then();
  }
}
