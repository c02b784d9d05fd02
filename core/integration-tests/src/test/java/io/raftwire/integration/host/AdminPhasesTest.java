// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.host;

import static io.raftwire.integration.testkit.ClusterFixture.get;
import static io.raftwire.integration.testkit.ClusterFixture.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.integration.testkit.HostFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.multiplex.MultiplexTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.internal.proto.AdminRequest;
import io.raftwire.raft.node.internal.proto.AdminRequestEnvelope;
import io.raftwire.raft.node.internal.proto.AdminResponse;
import io.raftwire.raft.node.internal.proto.AdminResponseEnvelope;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Admin requests at the first and the last moment at which a transport can deliver them, when the
 * fewest parts of a member exist.
 */
class AdminPhasesTest extends HostFixture {

  private final Queue<String> results = new ConcurrentLinkedQueue<>();

  @Test
  void aHostThatStartsOrStopsNamesItsState() {
    start(1);
    create(1, 1);
    get(host(1).stop());
    settings =
        builder ->
            builder.transport(
                context ->
                    probed(
                        MultiplexTransport.class,
                        network.multiplex(context),
                        context.controlHandler()));

    start(1);
    get(host(1).stop());

    assertClear();
    assertThat(results).contains("start BACKUP: host 1 is still starting");
  }

  @Test
  void aNodeThatStartsOrStopsNamesItsState() {
    RaftNode<Long, Long, Sum> first = node(network);
    get(first.start().then(first.found()).then(first.propose(1L)).then(first.stop()));
    RaftNode<Long, Long, Sum> second =
        node(
            context ->
                probed(RaftTransport.class, network.create(context), context.controlHandler()));

    get(second.start().then(second.stop()));

    assertClear();
  }

  private RaftNode<Long, Long, Sum> node(TransportFactory transport) {
    return RaftNode.builder(
            id(1), new Sum(), new Codecs<>(Codec.LONG, Codec.LONG, Codec.LONG, Codec.LONG))
        .directory(directory(1))
        .urls(PeerUrls.of(url(1)))
        .initialMembers(members(1))
        .transport(transport)
        .build();
  }

  private void assertClear() {
    assertThat(results)
        .anyMatch(result -> result.startsWith("start BACKUP: "))
        .anyMatch(result -> result.startsWith("stop BACKUP: "))
        .noneMatch(result -> result.matches("(?s).*(Exception|null|Scheduler).*"));
  }

  /** Returns a transport that completes its start, and begins its stop, after all requests. */
  private <T> T probed(Class<T> type, T real, Function<ByteString, Flux<ByteString>> handler) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              Object result = method.invoke(real, arguments);
              return switch (method.getName()) {
                case "start" -> ((Mono<?>) result).then(askAll("start", handler));
                case "stop" -> askAll("stop", handler).then((Mono<?>) result);
                default -> result;
              };
            }));
  }

  private Mono<Void> askAll(String phase, Function<ByteString, Flux<ByteString>> handler) {
    AdminRequest own = AdminRequest.newBuilder().setResponder(1).setUrls(url(2)).build();
    return Flux.fromIterable(List.of(own, own.toBuilder().setGroup(0).addSelected(0).build()))
        .concatMap(
            request ->
                ask(handler, request)
                    .map(status -> status.getGroups(0).getClusterId())
                    .map(id -> request.toBuilder().setClusterId(id).putClusters(0, id).build()))
        .flatMap(
            request ->
                Flux.fromArray(AdminRequest.Kind.values())
                    .filter(kind -> kind != AdminRequest.Kind.UNRECOGNIZED)
                    .concatMap(
                        kind ->
                            ask(
                                    handler,
                                    request.toBuilder().setKind(kind).setMember(2).setTo(3).build())
                                .map(response -> phase + " " + kind + ": " + response.getError())))
        .doOnNext(results::add)
        .doOnError(e -> results.add(e.toString()))
        .then();
  }

  private static Mono<AdminResponse> ask(
      Function<ByteString, Flux<ByteString>> handler, AdminRequest request) {
    return Flux.defer(
            () ->
                handler.apply(
                    AdminRequestEnvelope.newBuilder().setRequest(request).build().toByteString()))
        .last()
        .flatMap(
            bytes -> Mono.fromCallable(() -> AdminResponseEnvelope.parseFrom(bytes).getResponse()));
  }
}
