// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.learner.replica;

import io.raftwire.MemberId;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.learner.node.LearnerNode;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Adapts a replica to the {@link LocalMember} that etcd's client API is served from. */
record ReplicaHost(EtcdReplica replica, LearnerNode node) implements LocalMember {

  @Override
  public EtcdStore store() {
    return replica.store();
  }

  @Override
  public <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    replica.store(); // Throws if the replica cannot serve reads.
    return node.read(reader);
  }

  @Override
  public long clusterId() {
    return node.transport().clusterId().value();
  }

  @Override
  public long memberId() {
    return node.transport().id().value();
  }

  @Override
  public long term() {
    return node.status().term();
  }

  @Override
  public long leader() {
    return node.status().leader().map(MemberId::value).orElse(0L);
  }

  @Override
  public long committedIndex() {
    return node.status().commitIndex();
  }

  @Override
  public Mono<Void> barrier() {
    return replica.upToDate().then();
  }

  @Override
  public Mono<Void> onCaughtUp() {
    return replica.onCaughtUp();
  }

  @Override
  public List<String> endpoints() {
    return node.store().members().all().stream()
        .filter(member -> !member.learner())
        .flatMap(member -> member.clientUrls().stream())
        .toList();
  }
}
