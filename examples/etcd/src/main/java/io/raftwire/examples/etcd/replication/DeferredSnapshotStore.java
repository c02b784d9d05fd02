// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.replication;

import io.netty.buffer.ByteBuf;
import io.raftwire.RaftTransport;
import io.raftwire.SnapshotStore;
import io.raftwire.TransportFactory;
import io.raftwire.raftpb.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The snapshot store of a transport that is created before its node has started, because other
 * parts of the member refer to it. Delegates to the node's store.
 */
public final class DeferredSnapshotStore implements SnapshotStore {

  private volatile @Nullable SnapshotStore delegate;

  /** Returns a factory that passes a transport, which must use this store, to the node. */
  public TransportFactory factoryOf(RaftTransport transport) {
    return context -> {
      delegate = context.snapshotStore();
      return transport;
    };
  }

  @Override
  public Mono<Long> save(Message snapshot, Flux<ByteBuf> body) {
    return Objects.requireNonNull(delegate, "the node has not started").save(snapshot, body);
  }
}
