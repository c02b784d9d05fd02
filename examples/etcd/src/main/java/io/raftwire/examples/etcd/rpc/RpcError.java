// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import io.netty.handler.codec.http2.Http2Exception;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.internal.LogLimiter;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.netty.NettyOutbound;
import reactor.netty.channel.AbortedException;
import reactor.util.context.Context;
import tools.jackson.databind.node.JsonNodeFactory;

/** The client-visible form of an error: a status and a message, without internal details. */
public record RpcError(Status status, String text) {

  private static final Logger log = LoggerFactory.getLogger(RpcError.class);
  private static final LogLimiter logLimiter = new LogLimiter();

  // Reactor has a public hook only for the whole JVM. HostileClientsTest fails if this key changes.
  private static final Context CONTEXT =
      Context.of(
          "reactor.onErrorDropped.local",
          (Consumer<Throwable>) error -> log.debug("dropped an error: {}", of(error)));

  public static RpcError of(Throwable error) {
    if (error instanceof EtcdException known) {
      return new RpcError(known.error().status(), known.error().text());
    }
    if (error instanceof GrpcException known) {
      return new RpcError(known.status(), String.valueOf(known.getMessage()));
    }
    if (error instanceof AbortedException
        || error instanceof ClosedChannelException
        || error instanceof CancellationException
        || AbortedException.isConnectionReset(error)) {
      // Never delivered: the client has cancelled the call or disconnected.
      return new RpcError(EtcdError.CANCELED.status(), EtcdError.CANCELED.text());
    }
    if (error instanceof Http2Exception) {
      // The client's fault, and the codec has reset its stream.
      return new RpcError(Status.INTERNAL, String.valueOf(error.getMessage()));
    }
    logLimiter.error(log, "A call failed with an internal error", error);
    return new RpcError(Status.INTERNAL, "internal error");
  }

  /**
   * Returns the subscriber context of a call. An error that arrives after the call was cancelled,
   * as after a disconnect, is treated like any other, instead of being logged by Reactor each time.
   */
  public static Context context() {
    return CONTEXT;
  }

  /** Closes the stream of a response that has failed, because Reactor would log the error. */
  public static Mono<Void> abort(NettyOutbound response, Throwable error) {
    log.debug("aborting a response: {}", of(error));
    response.withConnection(connection -> connection.channel().close());
    return Mono.empty();
  }

  /** Returns the HTTP status that the JSON gateway maps this error to. */
  public int http() {
    return switch (status) {
      case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
      case UNAUTHENTICATED -> 401;
      case PERMISSION_DENIED -> 403;
      case NOT_FOUND -> 404;
      case RESOURCE_EXHAUSTED -> 429;
      case CANCELED -> 499;
      case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
      case UNIMPLEMENTED -> 501;
      case UNAVAILABLE -> 503;
      case DEADLINE_EXCEEDED -> 504;
    };
  }

  /** Returns the body with which the JSON gateway reports this error. */
  public String json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("code", status.number())
        .put("message", text)
        .toString();
  }
}
