// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.rpc;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.protocol.EtcdError.Status;
import java.util.List;
import java.util.function.BiFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * A gRPC method and its handler.
 *
 * @param name the full gRPC method name, such as {@code etcdserverpb.KV/Range}
 * @param paths the JSON gateway paths, such as {@code /v3/kv/range}
 * @param request the default instance of the request message
 * @param streams whether the method may return more than one response
 */
public record Method<I extends Message, O extends Message>(
    String name, List<String> paths, I request, boolean streams, Handler<I, O> handler) {

  /** Copies the list. */
  public Method {
    paths = List.copyOf(paths);
  }

  /** Returns whether calls last until the client cancels, so that a graceful stop cannot wait. */
  public boolean isEndless() {
    return streams && !name.endsWith("/Snapshot") && !name.endsWith("/RangeStream");
  }

  /** Returns a copy of this method with a different handler. */
  public Method<I, O> with(Handler<I, O> other) {
    return new Method<>(name, paths, request, streams, other);
  }

  /** Returns a copy of this method that the JSON gateway does not serve. */
  public Method<I, O> withoutPaths() {
    return new Method<>(name, List.of(), request, streams, handler);
  }

  /** Returns whether the method's definition accepts more than one request. */
  public boolean streamsRequests() {
    return streams
        && request.getDescriptorForType().getFile().getServices().stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> method.getFullName().equals(name.replace('/', '.')))
            .allMatch(MethodDescriptor::isClientStreaming);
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

  /** Creates a unary method: one request, one response. */
  public static <I extends Message, O extends Message> Method<I, O> unary(
      String name, I request, BiFunction<Call, I, Mono<O>> handler, String... paths) {
    return new Method<>(
        name,
        List.of(paths),
        request,
        false,
        (call, requests) ->
            requests
                .next()
                .switchIfEmpty(Mono.error(Method::noRequest))
                .flatMap(one -> handler.apply(call, one))
                .flux());
  }

  private static GrpcException noRequest() {
    return new GrpcException(Status.INTERNAL, "grpc: a call without a request");
  }

  /** Creates a streaming method: any number of requests and responses. */
  public static <I extends Message, O extends Message> Method<I, O> streaming(
      String name, I request, Handler<I, O> handler, String... paths) {
    return new Method<>(name, List.of(paths), request, true, handler);
  }
}
