// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.server;

import io.raftwire.MemberId;
import io.raftwire.examples.etcd.api.LocalMember;
import io.raftwire.examples.etcd.replication.Replica;
import io.raftwire.examples.etcd.store.apply.EtcdStore;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Adapts a replica to the {@link LocalMember} from which the client API is served.
 *
 * @param guard runs before each access to the store, and throws if the store must not be served
 */
record ReplicaHost(
    Replica replica,
    long quotaBytes,
    Duration electionTimeout,
    Duration requestTimeout,
    Mono<Void> barrier,
    Mono<Void> onCaughtUp,
    Runnable guard)
    implements LocalMember {

  @Override
  public EtcdStore store() {
    guard.run();
    return replica.store();
  }

  @Override
  public <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    guard.run();
    return replica.read(reader);
  }

  @Override
  public long clusterId() {
    return replica.cluster().value();
  }

  @Override
  public long memberId() {
    return replica.memberId();
  }

  @Override
  public long term() {
    return replica.status().term();
  }

  @Override
  public long leader() {
    return replica.status().leader().map(MemberId::value).orElse(0L);
  }

  @Override
  public long committedIndex() {
    return replica.status().commitIndex();
  }

  @Override
  public List<String> endpoints() {
    return replica.store().members().all().stream()
        .filter(member -> !member.learner())
        .flatMap(member -> member.clientUrls().stream())
        .toList();
  }
}
