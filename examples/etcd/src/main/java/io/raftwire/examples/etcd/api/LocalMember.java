// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.api;

import io.raftwire.examples.etcd.store.apply.EtcdStore;
import io.raftwire.examples.etcd.store.membership.Member;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The API's view of the member that serves it. Methods are called from any thread and must not
 * block.
 */
public interface LocalMember {

  /** etcd's default for {@code --quota-backend-bytes}. */
  long DEFAULT_QUOTA_BYTES = 2L << 30;

  /** Returns the current store. Installing a snapshot may replace it. */
  EtcdStore store();

  /** Reads from {@link #store}, keeping it open until the reader returns. */
  default <T extends @Nullable Object> T read(Function<EtcdStore, T> reader) {
    return reader.apply(store());
  }

  /** Returns the maximum size of the store's file in bytes; negative if unlimited. */
  default long quotaBytes() {
    return DEFAULT_QUOTA_BYTES;
  }

  /** Returns how long the member waits for its leader before it starts an election. */
  default Duration electionTimeout() {
    return Duration.ofSeconds(1);
  }

  /** Returns the request timeout: 5 s plus two election timeouts. */
  default Duration requestTimeout() {
    return Duration.ofSeconds(7);
  }

  /** Returns the cluster ID, unsigned. */
  long clusterId();

  /** Returns this member's ID, unsigned. */
  long memberId();

  /** Returns whether the store lists this member as a learner. */
  default boolean isLearner() {
    Member self = store().members().get(memberId());
    return self != null && self.learner();
  }

  /** Returns the current term, unsigned. */
  long term();

  /** Returns the leader's ID, unsigned; 0 if no leader is known. */
  long leader();

  /** Returns this member's commit index, unsigned. */
  long committedIndex();

  /**
   * Completes when {@link #store} has applied everything that the cluster had committed at
   * subscription time, so that a subsequent read is linearizable. Fails if that cannot be
   * established.
   */
  Mono<Void> barrier();

  /**
   * Completes once {@link #store} has applied everything that the cluster had committed at some
   * time after this member started, and immediately from then on. No data is served before.
   */
  Mono<Void> onCaughtUp();

  /** Returns the client URLs of the members that accept writes. */
  List<String> endpoints();
}
