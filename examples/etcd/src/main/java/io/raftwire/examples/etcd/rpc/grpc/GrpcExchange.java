// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.rpc.Call;
import io.raftwire.examples.etcd.rpc.Certificates;
import io.raftwire.examples.etcd.rpc.ClientMemory;
import io.raftwire.examples.etcd.rpc.GrpcException;
import io.raftwire.examples.etcd.rpc.Interruption;
import io.raftwire.examples.etcd.rpc.Method;
import io.raftwire.examples.etcd.rpc.RpcError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Signal;
import reactor.netty.http.server.HttpServerRequest;
import reactor.netty.http.server.HttpServerResponse;

/** One gRPC call over HTTP/2 (grpc.io's PROTOCOL-HTTP2). */
public final class GrpcExchange {

  static final String STATUS = "grpc-status";
  static final String MESSAGE = "grpc-message";
  private static final String ENCODING = "grpc-encoding";

  /** The size from which a response is framed without copying its values. */
  private static final int LARGE = ClientMemory.SMALL_BYTES;

  /** The maximum delay that a timer supports. */
  private static final Duration MAX_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

  private final HttpServerRequest request;
  private final HttpServerResponse response;
  private final int maxMessageBytes;
  private final ClientMemory.Account received;
  private final boolean gzip;

  /**
   * Creates an exchange.
   *
   * @param maxMessageBytes the maximum size of a request message
   */
  public GrpcExchange(
      HttpServerRequest request,
      HttpServerResponse response,
      int maxMessageBytes,
      ClientMemory.Account received) {
    this.gzip = isGzip(request.requestHeaders());
    this.received = received;
    this.request = request;
    this.response = response;
    this.maxMessageBytes = maxMessageBytes;
    response.header(HttpHeaderNames.CONTENT_TYPE, "application/grpc");
  }

  /** Serves a call, or responds with UNIMPLEMENTED if the method is null. */
  public Mono<Void> reply(@Nullable Method<?, ?> method, Mono<Void> stopped) {
    if (method == null) {
      return end(new RpcError(Status.UNIMPLEMENTED, "unknown method " + request.uri()));
    }
    String encoding = request.requestHeaders().get(ENCODING, "");
    if (gzip) {
      // Like grpc-go, responds in the encoding of the request.
      response.header(ENCODING, encoding);
    } else if (!encoding.isEmpty() && !encoding.equals("identity")) {
      return end(
          new RpcError(
              Status.UNIMPLEMENTED,
              "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\""));
    }
    Flux<? extends Message> produced = Flux.defer(() -> replies(method));
    return Interruption.on(deadline(request.requestHeaders()), Interruption.on(stopped, produced))
        .switchOnFirst((first, replies) -> send(method.streams(), first, replies))
        .then();
  }

  public static boolean isGzip(HttpHeaders headers) {
    return "gzip".equals(headers.get(ENCODING));
  }

  private <I extends Message, O extends Message> Flux<O> replies(Method<I, O> method) {
    return method
        .handler()
        .handle(
            new Call(
                request.uri(),
                request.requestHeaders(),
                () -> Certificates.commonName(request),
                received::reserve,
                request.connectionRemoteAddress()),
            MessageReader.read(
                method.request(),
                maxMessageBytes,
                gzip,
                received::hold,
                request.receive().asByteArray()));
  }

  private <O extends Message> Flux<Void> send(
      boolean streams, Signal<? extends O> first, Flux<O> replies) {
    if (first.hasValue()) {
      return stream(streams, replies);
    }
    Throwable error = first.getThrowable();
    return end(error == null ? null : RpcError.of(error)).flux();
  }

  /** Requests a response only after the previous one is written, so a slow client holds one. */
  private Flux<Void> stream(boolean streams, Flux<? extends Message> replies) {
    AtomicReference<@Nullable RpcError> failure = new AtomicReference<>();
    response
        .header(HttpHeaderNames.TRAILER, STATUS + "," + MESSAGE)
        .trailerHeaders(trailers -> write(failure.get(), trailers));
    return replies
        .onErrorResume(
            error -> {
              failure.set(RpcError.of(error));
              return Flux.empty();
            })
        .concatMap(
            reply ->
                send(
                    streams,
                    response,
                    gzip && reply.getSerializedSize() > 0 ? Gzip.frame(reply) : frame(reply)),
            1);
  }

  /**
   * Writes a chunk and completes when it has been written. A small unary response is instead sent
   * as the entire body, without a publisher, which is faster and completes immediately.
   */
  public static Mono<Void> send(boolean streams, HttpServerResponse response, ByteBuf part) {
    return (streams || part.readableBytes() >= LARGE
            ? response.sendObject(Mono.just(part))
            : response.sendObject(part))
        .then();
  }

  /** Sends a trailers-only response: the status is in the headers. */
  Mono<Void> end(@Nullable RpcError failure) {
    write(failure, response.responseHeaders());
    return response.send();
  }

  private static void write(@Nullable RpcError failure, HttpHeaders headers) {
    headers.set(STATUS, failure == null ? 0 : failure.status().number());
    if (failure != null) {
      headers.set(MESSAGE, percentEncoded(failure.text()));
    }
  }

  static String percentEncoded(String text) {
    StringBuilder encoded = new StringBuilder();
    for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
      if (each >= ' ' && each <= '~' && each != '%') {
        encoded.append((char) each);
      } else {
        encoded.append(String.format("%%%02X", each));
      }
    }
    return encoded.toString();
  }

  /** Frames a message on the heap, so that the buffer needs no release after a disconnect. */
  public static ByteBuf frame(Message message) {
    int length = message.getSerializedSize();
    boolean large = length >= LARGE;
    byte[] frame = new byte[MessageReader.HEAD + (large ? 0 : length)];
    ByteBuffer.wrap(frame).putInt(1, length);
    try {
      if (large) {
        return LargeFrame.of(frame, message);
      }
      message.writeTo(CodedOutputStream.newInstance(frame, MessageReader.HEAD, length));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Unpooled.wrappedBuffer(frame);
  }

  /** Signals an error when the call's deadline expires. */
  public static Mono<Void> deadline(HttpHeaders headers) {
    String timeout = headers.get("grpc-timeout");
    return timeout == null
        ? Mono.never()
        : Mono.defer(() -> Mono.delay(parse(timeout)))
            .then(Mono.error(() -> new EtcdException(EtcdError.DEADLINE_EXCEEDED)));
  }

  /** Parses a {@code grpc-timeout} header: at most eight digits and a unit. */
  static Duration parse(String timeout) {
    if (!timeout.matches("[0-9]{1,8}[HMSmun]")) {
      throw new GrpcException(Status.INTERNAL, "malformed grpc-timeout: " + timeout);
    }
    int end = timeout.length() - 1;
    Duration duration =
        Duration.of(
            Long.parseLong(timeout.substring(0, end)),
            switch (timeout.charAt(end)) {
              case 'H' -> ChronoUnit.HOURS;
              case 'M' -> ChronoUnit.MINUTES;
              case 'S' -> ChronoUnit.SECONDS;
              case 'm' -> ChronoUnit.MILLIS;
              case 'u' -> ChronoUnit.MICROS;
              default -> ChronoUnit.NANOS;
            });
    return duration.compareTo(MAX_TIMEOUT) < 0 ? duration : MAX_TIMEOUT;
  }
}
