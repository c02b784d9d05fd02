// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.v2;

import com.google.protobuf.Message;
import io.raftwire.examples.etcd.api.ApiSchedulers;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.api.Operations;
import io.raftwire.examples.etcd.api.ReadMemory;
import io.raftwire.examples.etcd.etcdserverpb.InternalRaftRequest;
import io.raftwire.examples.etcd.etcdserverpb.LeaseGrantRequest;
import io.raftwire.examples.etcd.etcdserverpb.TxnResponse;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.apply.Outcome;
import io.raftwire.examples.etcd.v2.V2Exception.Code;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Executes v2 reads, writes and watches. */
final class V2Keys {

  /** The estimated memory overhead of a key's JSON node, in addition to its text. */
  private static final int KEY_BYTES = 1024;

  /** The number of copies of the text in memory while a response is built. */
  private static final int COPIES = 4;

  private final LocalMember member;
  private final Operations operations;
  private final ReadMemory memory;

  V2Keys(LocalMember member, Operations operations, ReadMemory memory) {
    this.member = member;
    this.operations = operations;
    this.memory = memory;
  }

  /** Throws if auth is enabled: v2 users are unsupported, and v3 permissions lack directories. */
  void requireAuthDisabled() {
    if (member.store().auth().enabled()) {
      throw unauthorized();
    }
  }

  static V2Exception unauthorized() {
    return new V2Exception(Code.UNAUTHORIZED, "Insufficient credentials");
  }

  /** Reads the node at the request's path. */
  Mono<V2Response> get(KeyRequest request) {
    return (request.quorum() ? member.barrier() : Mono.<Void>empty())
        .then(
            read(
                tree -> {
                  ObjectNode json = JsonNodeFactory.instance.objectNode().put("action", "get");
                  json.set("node", tree.json(tree.get(request.path()), request.recursive()));
                  return new V2Response(200, tree.index(), json);
                }));
  }

  /** Reads the latest state on a scheduler that permits slow work. */
  private <T> Mono<T> read(Function<Tree, T> reader) {
    return Mono.using(
        memory::begin,
        taken -> read(reader, taken),
        ReadMemory.Read::close,
        false); // Releases after the subscriber has received the response.
  }

  private <T> Mono<T> read(Function<Tree, T> reader, LongConsumer taken) {
    LongConsumer json = bytes -> taken.accept(KEY_BYTES + COPIES * bytes);
    Function<EtcdStore, T> whole =
        store ->
            store
                .keys()
                .read(
                    json,
                    keys -> {
                      // A member that lags may have applied the enabling of auth since the request
                      // arrived.
                      requireAuthDisabled();
                      return reader.apply(new Tree(keys, 0, store.leases()));
                    });
    return Mono.fromCallable(() -> member.read(whole)).subscribeOn(ApiSchedulers.CALLS);
  }

  /** Watches the request's path. */
  Flux<Event> wait(KeyRequest request) {
    Wait.requireKept(request.waitIndex(), member.store().keys().compactRevision());
    Flux<Event> events = Wait.events(request, member);
    return request.stream() ? events : events.take(1);
  }

  /** Executes a write, retrying if a concurrent change invalidates its preconditions. */
  Mono<V2Response> change(KeyRequest request) {
    return lease(request)
        .flatMap(lease -> attempt(request, lease).repeatWhenEmpty(again -> again))
        .map(done -> reply(request, done));
  }

  private static V2Response reply(KeyRequest request, Event done) {
    V2Response reply = V2Response.of(done);
    if (request.noValueOnSuccess() && !Event.deletes(done.action())) {
      reply.json().remove(List.of("node", "prevNode"));
    }
    return reply;
  }

  private Mono<Long> lease(KeyRequest request) {
    if (request.ttl() == null) {
      return Mono.just(0L);
    }
    long lease = Expiry.lease(request.ttl());
    // Validates first, so that clients that retry a rejected write do not leak leases.
    return find(request, lease)
        .then(
            propose(
                InternalRaftRequest.newBuilder()
                    .setLeaseGrant(
                        LeaseGrantRequest.newBuilder()
                            .setID(lease)
                            .setTTL(Math.max(1, Expiry.secondsLeft(lease))))))
        .thenReturn(lease);
  }

  private Mono<Change> find(KeyRequest request, long lease) {
    return member.barrier().then(read(tree -> new Change(request, tree, lease)));
  }

  private Mono<Event> attempt(KeyRequest request, long lease) {
    return find(request, lease)
        .flatMap(
            change ->
                propose(InternalRaftRequest.newBuilder().setTxn(change.transaction()))
                    .onErrorComplete(V2Keys::isGone)
                    .cast(TxnResponse.class)
                    .filter(TxnResponse::getSucceeded)
                    .map(done -> change.done(done.getHeader().getRevision())));
  }

  /** Returns whether a key whose value was to be kept has been deleted concurrently. */
  private static boolean isGone(Throwable error) {
    return error instanceof EtcdException known && known.error() == EtcdError.KEY_NOT_FOUND;
  }

  private Mono<Message> propose(InternalRaftRequest.Builder request) {
    return operations.propose(request.build()).map(Outcome::orThrow);
  }
}
