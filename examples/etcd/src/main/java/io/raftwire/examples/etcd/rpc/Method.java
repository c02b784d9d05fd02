// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import com.google.protobuf.Message;
import java.util.List;
import java.util.function.Supplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A gRPC method and its handler. {@link Service} derives it from a protobuf descriptor.
 *
 * @param name the full gRPC method name, such as {@code etcdserverpb.KV/Range}
 * @param paths the JSON gateway paths, such as {@code /v3/kv/range}
 * @param prototype supplies the default instance of the request message
 * @param streamsRequests whether the method accepts more than one request
 * @param handler a {@link UnaryHandler}, unless the method may return more than one response
 */
public record Method<I extends Message, O extends Message>(
    String name,
    List<String> paths,
    Supplier<I> prototype,
    boolean streamsRequests,
    Handler<I, O> handler) {

  /** Copies the list. */
  public Method {
    paths = List.copyOf(paths);
  }

  /** Creates a unary method that has no descriptor. */
  public static <I extends Message, O extends Message> Method<I, O> unary(
      String name, I request, UnaryHandler<I, O> handler, String... paths) {
    return new Method<>(name, List.of(paths), () -> request, false, handler);
  }

  /** Creates a bidirectional streaming method that has no descriptor. */
  public static <I extends Message, O extends Message> Method<I, O> streaming(
      String name, I request, Handler<I, O> handler, String... paths) {
    return new Method<>(name, List.of(paths), () -> request, true, handler);
  }

  /** Returns the default instance of the request message. */
  public I request() {
    return prototype.get();
  }

  /** Returns whether the method may return more than one response. */
  public boolean streams() {
    return !(handler instanceof UnaryHandler);
  }

  /** Returns whether calls last until the client cancels, so that a graceful stop cannot wait. */
  public boolean isEndless() {
    return streams() && !name.endsWith("/Snapshot") && !name.endsWith("/RangeStream");
  }

  /** Returns a copy of this method whose calls pass through an interceptor first. */
  public Method<I, O> with(Interceptor interceptor) {
    Handler<I, O> intercepted =
        handler instanceof UnaryHandler<I, O> unary
            ? (UnaryHandler<I, O>) (call, request) -> interceptor.unary(call, request, unary)
            : (call, requests) -> interceptor.stream(call, requests, handler);
    return new Method<>(name, paths, prototype, streamsRequests, intercepted);
  }

  /** Returns a copy of this method that the JSON gateway does not serve. */
  public Method<I, O> withoutPaths() {
    return new Method<>(name, List.of(), prototype, streamsRequests, handler);
  }

  /**
   * Handles calls, on threads that must not be blocked. Responses are requested as the client
   * consumes them, and the subscription is cancelled when the client cancels.
   */
  @FunctionalInterface
  public interface Handler<I, O> {

    /**
     * Handles a call and returns its responses.
     *
     * @param requests may be subscribed to only once; signals an error if a request cannot be
     *     decoded
     */
    Flux<O> handle(Call call, Flux<I> requests);
  }

  /** Handles calls with one request and one response, on threads that must not be blocked. */
  public interface UnaryHandler<I, O> extends Handler<I, O> {

    /** Returns the response to a request. Throwing fails the call, as an error signal does. */
    Mono<O> respond(Call call, I request);

    @Override
    default Flux<O> handle(Call call, Flux<I> requests) {
      return requests
          .next()
          .switchIfEmpty(Mono.error(GrpcException::noRequest))
          .flatMap(request -> respond(call, request))
          .flux();
    }
  }

  /** Runs before a handler, like grpc-go's interceptors. Throwing fails the call. */
  public interface Interceptor {

    /** Intercepts a unary call, whose request has been decoded. */
    <I extends Message, O extends Message> Mono<O> unary(
        Call call, I request, UnaryHandler<I, O> next);

    /** Intercepts a streaming call. */
    <I extends Message, O extends Message> Flux<O> stream(
        Call call, Flux<I> requests, Handler<I, O> next);
  }
}
