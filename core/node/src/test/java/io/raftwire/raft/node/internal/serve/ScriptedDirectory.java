// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.serve;

import io.raftwire.PeerUrl;
import io.raftwire.group.GroupRequest;
import io.raftwire.group.GroupResponse;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.Codecs;
import io.raftwire.raft.node.internal.lifecycle.DefaultRaftNode;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A host with a replica of group 0, and one other host that runs all groups. */
final class ScriptedDirectory implements GroupAccess.Directory {

  /** The response of the other host, unless a test changes that. */
  static final GroupResponse REMOTE =
      new GroupResponse(GroupResponse.Status.OK, false, null, 99, 2, null);

  /** What the other host has received, apart from pings. */
  final List<GroupRequest> forwarded = new ArrayList<>();

  Function<GroupRequest, Flux<GroupResponse>> remote = request -> Flux.just(REMOTE);
  Mono<Void> refresh = Mono.empty();
  long cluster = 7;
  boolean known = true;
  boolean deleted;
  boolean cutOff;

  private final ScriptedReplica replica;

  ScriptedDirectory(ScriptedReplica replica) {
    this.replica = replica;
    // The router reads the real clock here, and no request may expire on a slow machine.
    replica.settings.requestTimeout(Duration.ofMinutes(10));
  }

  @Override
  public long cluster() {
    return cluster;
  }

  @Override
  public @Nullable DefaultRaftNode<?, ?, ?> replica(long group) {
    return group == 0 && replica.node().lifecycle.isRunning() ? replica.node() : null;
  }

  @Override
  public boolean knows(long group) {
    return known;
  }

  @Override
  public boolean isDeleted(long group) {
    return deleted;
  }

  @Override
  public Codecs<String, String, String, String> codecs(long group) {
    Codec<String> text = replica.node().spec.codecs().commands();
    return new Codecs<>(text, Codec.STRING, text, Codec.STRING);
  }

  @Override
  public boolean isCutOff() {
    return cutOff;
  }

  @Override
  public Mono<Void> refresh() {
    return refresh;
  }

  @Override
  public List<PeerUrl> remoteUrls(GroupRequest request, long leader) {
    return ScriptedReplica.urls(2).urls();
  }

  // A host is live by its reports, so no request may wait for the response to a ping.
  @Override
  public Flux<GroupResponse> forward(PeerUrl url, GroupRequest request) {
    if (request.kind() == GroupRequest.Kind.PING) {
      return Flux.never();
    }
    forwarded.add(request);
    return remote.apply(request);
  }
}
