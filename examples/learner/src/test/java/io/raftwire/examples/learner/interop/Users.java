// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.interop;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateRequest;
import io.raftwire.examples.etcd.etcdserverpb.AuthenticateResponse;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.Rpc;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.rpc.client.GrpcClient;
import io.raftwire.examples.etcd.rpc.client.RefusedException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Sends requests as users whose password is "p", whether or not authentication is enabled. */
final class Users {

  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** The client API's methods by request type. */
  private static final Map<Descriptor, MethodDescriptor> METHODS =
      Rpc.getDescriptor().getServices().stream()
          .flatMap(service -> service.getMethods().stream())
          .filter(method -> !method.isServerStreaming())
          .collect(Collectors.toMap(MethodDescriptor::getInputType, Function.identity()));

  private final Map<String, GrpcClient> clients = new ConcurrentHashMap<>();
  private final Map<String, String> tokens = new ConcurrentHashMap<>();

  /** Sends the request wrapped in a random Raft request. */
  Mono<Message> send(String endpoint, String user, InternalRaftRequest request) {
    return send(endpoint, user, (Message) request.getAllFields().values().iterator().next());
  }

  /** Sends a request. */
  Mono<Message> send(String endpoint, String user, Message request) {
    MethodDescriptor method = METHODS.get(request.getDescriptorForType());
    Message prototype = DynamicMessage.getDefaultInstance(method.getOutputType());
    String name = method.getService().getFullName() + "/" + method.getName();
    return send(endpoint, user, name, request, prototype);
  }

  /** Sends a request and returns a typed response. */
  <O extends Message> Mono<O> send(
      String endpoint, String user, String method, Message request, O prototype) {
    return Mono.defer(
            () ->
                token(endpoint, user)
                    .flatMap(
                        token ->
                            client(endpoint, token)
                                .call(method, prototype, Flux.just(request))
                                .next()))
        .doOnError(Users::isOfToken, e -> tokens.remove(user))
        .retryWhen(Retry.max(1).filter(Users::isOfToken))
        .timeout(TIMEOUT);
  }

  private static boolean isOfToken(Throwable error) {
    return says(error, EtcdError.INVALID_AUTH_TOKEN) || says(error, EtcdError.USER_EMPTY);
  }

  private static boolean says(Throwable error, EtcdError expected) {
    return error instanceof RefusedException refused
        && expected.text().endsWith(refused.text().replaceFirst("^\\w+: ", ""));
  }

  /** Returns a client that sends the user's token, if the cluster requires one. */
  GrpcClient client(String endpoint, String token) {
    GrpcClient client =
        clients.computeIfAbsent(endpoint, url -> new GrpcClient(URI.create(url), null));
    return token.isEmpty() ? client : client.with("token", token);
  }

  /** Returns the user's cached token or fetches one; empty while authentication is disabled. */
  Mono<String> token(String endpoint, String user) {
    String known = tokens.get(user);
    return known != null
        ? Mono.just(known)
        : client(endpoint, "")
            .call(
                "etcdserverpb.Auth/Authenticate",
                AuthenticateResponse.getDefaultInstance(),
                Flux.just(AuthenticateRequest.newBuilder().setName(user).setPassword("p").build()))
            .next()
            .map(AuthenticateResponse::getToken)
            .onErrorResume(e -> says(e, EtcdError.AUTH_NOT_ENABLED), notEnabled -> Mono.just(""))
            .doOnNext(token -> tokens.put(user, token));
  }

  /** Clears the cached tokens, which members forget when they restart. */
  void forgetTokens() {
    tokens.clear();
  }
}
