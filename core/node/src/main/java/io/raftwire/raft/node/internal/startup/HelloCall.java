// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import io.raftwire.ClusterId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.internal.membership.NativeMemberFormat;
import io.raftwire.raft.node.internal.membership.OperationCall;
import io.raftwire.raft.node.internal.peers.HostTransport;
import io.raftwire.raft.node.internal.proto.ControlRequest;
import io.raftwire.raft.node.internal.proto.HelloResponse;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import io.raftwire.raft.node.spi.Environment;
import java.util.Collection;
import java.util.Collections;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out who is at some URLs, and notes why a URL is of no use. Signals on the Raft thread. */
public final class HelloCall {

  /** A valid response, and the URLs to which the request was sent. */
  public record Reply(PeerUrls from, ClusterId cluster, Member member, HelloResponse hello) {

    public boolean isAdmitted() {
      return !cluster.equals(LocalIdentity.NO_CLUSTER);
    }
  }

  private final NodeContext node;
  private final HostTransport transport;
  private final LocalIdentity identity;
  private final WaitLog waiting;

  public HelloCall(
      NodeContext node, HostTransport transport, LocalIdentity identity, WaitLog waiting) {
    this.node = node;
    this.transport = transport;
    this.identity = identity;
    this.waiting = waiting;
  }

  /**
   * Sends a hello, and fails unless a member responds.
   *
   * @param announce whether a member of this cluster should dial this one at its URLs from now on
   */
  public Mono<Reply> send(PeerUrls to, boolean announce) {
    return Mono.defer(
            () -> {
              MemberRecord.Builder self = identity.self().toBuilder();
              ControlRequest request =
                  ControlRequest.newBuilder()
                      .setClusterId(identity.cluster().value())
                      .setHello(announce ? self : self.clearUrls())
                      .build();
              return OperationCall.send(node.settings(), node.group(), transport, to, request);
            })
        .map(
            response ->
                new Reply(
                    to,
                    ClusterId.of(response.getClusterId()),
                    NativeMemberFormat.toMember(response.getHello().getMember()),
                    response.getHello()))
        .publishOn(node.scheduler(Environment.Pool.RAFT));
  }

  /** Sends a hello to all URLs apart from the own ones, and emits the replies as they arrive. */
  public Flux<Reply> sendAll(Collection<PeerUrls> all, boolean announce) {
    return Flux.fromIterable(all)
        .filter(to -> Collections.disjoint(to.urls(), node.urls().urls()))
        .flatMap(
            to ->
                send(to, announce)
                    .doOnNext(reply -> waiting.note(to, ""))
                    .doOnError(e -> waiting.note(to, String.valueOf(e.getMessage())))
                    .onErrorComplete());
  }
}
