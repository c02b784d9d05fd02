// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.node.RaftNode;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A node that takes snapshots only on request, and has the memory for all requests of a row. */
record NodeService(Settings settings, RaftNode<ByteString, Long, CountingState> node)
    implements Service {

  NodeService(Settings settings) {
    this(
        settings,
        RaftNode.builder(settings.id(), settings.state(), Codec.BYTES, Codec.LONG)
            .directory(settings.directory())
            .urls(settings.urls())
            .initialMembers(settings.founders())
            .transport(RaftHttpTransport.factory())
            .learner(true)
            .requestTimeout(TIMEOUT)
            .memoryBytes(1L << 30)
            .snapshotCount(Integer.MAX_VALUE)
            .snapshotCatchUpEntries(0)
            .build());
  }

  @Override
  public Mono<Void> start() {
    return node.start();
  }

  @Override
  public Mono<Void> found() {
    return node.found();
  }

  @Override
  public Mono<Void> stop() {
    return node.stop();
  }

  @Override
  public boolean leads() {
    return node.status().readyToLead();
  }

  @Override
  public Mono<Long> propose() {
    return node.propose(CountingState.COMMAND);
  }

  @Override
  public Mono<Long> query() {
    return node.read(CountingState::count);
  }

  @Override
  public Mono<?> roundTrip() {
    return node.read(ReadConsistency.STALE, CountingState::count);
  }

  @Override
  public Flux<?> statuses() {
    return node.statuses();
  }

  @Override
  public Mono<Void> addLearner(MemberId id, PeerUrls urls) {
    return node.membership().addLearner(id, urls);
  }

  @Override
  public Mono<Void> remove(MemberId id) {
    return node.membership().remove(id);
  }

  @Override
  public Mono<Void> snapshot() {
    return propose().then(node.snapshot()).then();
  }
}
