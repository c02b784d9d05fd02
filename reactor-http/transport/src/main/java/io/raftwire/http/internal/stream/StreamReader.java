// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.internal.stream;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.raftwire.LinkException;
import io.raftwire.LinkFailure;
import io.raftwire.LinkFailure.Reason;
import io.raftwire.PeerChannel;
import io.raftwire.PeerUrl;
import io.raftwire.http.internal.dial.HttpClients;
import io.raftwire.http.internal.headers.PeerHeaders;
import io.raftwire.http.internal.netty.Failures;
import io.raftwire.http.internal.remote.PeerResponses;
import io.raftwire.http.internal.remote.RemoteMember;
import io.raftwire.internal.flow.Inbox;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.netty.Connection;
import reactor.netty.http.client.HttpClient;
import reactor.netty.http.client.HttpClientResponse;

/**
 * The receiving side of one stream from one peer or host. Dials, reads until the stream closes,
 * backs off and reconnects, until it is stopped. Thread-safe.
 */
public final class StreamReader {

  private static final Logger log = LoggerFactory.getLogger(StreamReader.class);

  // One of etcd's streams is not read while this many bytes of its messages wait for Raft.
  private static final long BACKLOG_BYTES = 1L << 20;

  private final PeerChannel kind;
  private final String path;
  private final RemoteMember member;
  private final Function<PeerUrl, HttpClient> clients;
  private final BooleanSupplier backlogIsFull;
  private final StreamLoops loops;
  private final Function<Channel, IncomingStream> streams;
  private final Consumer<LinkFailure> onDialFailed;
  private final Redialer redialer;

  /**
   * Creates a reader that does not dial until {@link #start} is called.
   *
   * @param clients creates a client with a dedicated connection; an exception fails the dial
   * @param backlogIsFull whether too many messages of earlier streams are waiting for demand
   * @param streams creates the handler of each accepted stream, on its event loop
   */
  public StreamReader(
      PeerChannel kind,
      String path,
      RemoteMember member,
      Function<PeerUrl, HttpClient> clients,
      BooleanSupplier backlogIsFull,
      StreamLoops loops,
      Function<Channel, IncomingStream> streams,
      Consumer<LinkFailure> onDialFailed) {
    this.kind = kind;
    this.path = path;
    this.member = member;
    this.clients = clients;
    this.backlogIsFull = backlogIsFull;
    this.loops = loops;
    this.streams = streams;
    this.onDialFailed = onDialFailed;
    this.redialer = new Redialer(member.config(), loops.scheduler());
  }

  /** Returns a reader of one of etcd's streams. */
  public static StreamReader of(
      StreamType type, RemoteMember member, HttpClients clients, StreamLoops loops, Inbox inbox) {
    Inbox.Stream backlog = inbox.new Stream(BACKLOG_BYTES);
    return new StreamReader(
        type.channel(),
        type.path(member.local()),
        member,
        url -> clients.dedicated(url, type.channel()),
        backlog::isFull,
        loops,
        channel -> new IncomingMessages(type, member, inbox, backlog, channel),
        member.status()::failed);
  }

  /** Starts dialling. */
  public void start() {
    redialer.start(this::dialAndRead);
  }

  /** Closes the stream and stops reconnecting. */
  public void stop() {
    redialer.stop();
  }

  /** Shortens the current backoff to the minimum delay because the peer has shown activity. */
  public void wake() {
    redialer.wake();
  }

  /** Emits whether a stream was opened, and has closed without a protocol error. */
  private Mono<Boolean> dialAndRead() {
    // The first bytes of a stream are always read, so repeated dials could fill the heap.
    if (backlogIsFull.getAsBoolean()) {
      return Mono.just(false);
    }
    PeerUrl url = member.urls().pick();
    return redialer
        .firstResponse(
            Flux.defer(
                () ->
                    clients
                        .apply(url)
                        .headers(headers -> PeerHeaders.to(headers, member.id()))
                        .headers(headers -> loops.handshake().request(member, kind, headers))
                        .get()
                        .uri(path)
                        .responseConnection(this::onResponse)))
        .last(false)
        .doOnError(cause -> dialFailed(url, Failures.of(kind, "dial", cause)))
        .onErrorReturn(false);
  }

  /**
   * Emits once when the stream is accepted, and then whether it has closed without a protocol
   * error.
   */
  private Flux<Boolean> onResponse(HttpClientResponse response, Connection connection) {
    Flux<Boolean> stream;
    if (!PeerResponses.isFromMember(member, response, HttpResponseStatus.OK)) {
      stream =
          PeerResponses.<Boolean>refused(
                  member, kind, response, HttpResponseStatus.GONE, connection.inbound().receive())
              .flux();
    } else if (!response
        .responseHeaders()
        .containsValue(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED, true)) {
      String detail = "the stream has no chunks (expected: Transfer-Encoding: chunked)";
      stream =
          Flux.error(
              new LinkException(
                  member.id(), LinkFailure.of(kind, "dial", Reason.PROTOCOL, detail)));
    } else {
      Channel channel = connection.channel();
      Duration idleTimeout =
          loops.handshake().accepted(member, response.responseHeaders(), channel);
      Mono<LinkFailure> closed = streams.apply(channel).read(loops, idleTimeout);
      stream = Flux.concat(Mono.just(true), closed.map(cause -> cause.reason() != Reason.PROTOCOL));
    }
    // Closing the channel would not release a body without a subscriber, such as that of a stream
    // which is cancelled before it has taken over the connection.
    return stream.doFinally(signal -> connection.dispose());
  }

  private void dialFailed(PeerUrl url, LinkFailure failure) {
    member.urls().failed(url);
    onDialFailed.accept(failure);
    log.debug(
        "{}: cannot open {} stream from {} at {}: {}",
        member.local(),
        kind.label(),
        member.id(),
        url,
        failure);
  }
}
