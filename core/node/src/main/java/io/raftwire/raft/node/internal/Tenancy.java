// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal;

import io.raftwire.raft.node.internal.host.HostResources;
import io.raftwire.raft.node.internal.support.Termination;
import io.raftwire.raft.storage.identity.Owner;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/** A node's use of its host, from the start of the node to its termination. */
interface Tenancy {
  HostResources host();

  /** Lets a node that owns its host receive the errors that escape on the host's threads. */
  default void supervise(Consumer<Throwable> terminate, Consumer<Throwable> abandon) {}

  /** Opens the host unless it is open; blocks. The callback receives a failure of the log. */
  default void open(Consumer<Throwable> onFailure) throws IOException {}

  /** Returns whether the open directory asks this node to force a new cluster; blocks. */
  default boolean isForced() throws IOException {
    return false;
  }

  /** Withdraws that request, once the new cluster is durable. */
  default Mono<Void> onForced() {
    return Mono.empty();
  }

  /** Completes when this node's writes are in the log, and durable for the group's next node. */
  default Mono<Void> awaitWrites() {
    return Mono.empty();
  }

  /** Runs the last step of the shutdown, when the node no longer uses the host. */
  Mono<Void> release(Termination why);

  /** Called on the results thread before the node signals its termination. */
  default void terminated() {}

  /** A single node, which opens and closes a host of its own. */
  record Dedicated(HostResources host) implements Tenancy {
    @Override
    public void supervise(Consumer<Throwable> terminate, Consumer<Throwable> abandon) {
      host.config.environment().supervise(terminate, abandon);
    }

    @Override
    public void open(Consumer<Throwable> onFailure) throws IOException {
      host.open(onFailure);
      host.log().directory().checkOwner(Owner.Kind.NODE, host.config.id());
    }

    @Override
    public boolean isForced() throws IOException {
      return host.hasForceMarker();
    }

    @Override
    public Mono<Void> onForced() {
      return host.deleteForceMarker();
    }

    @Override
    public Mono<Void> release(Termination why) {
      return host.close(why.clean());
    }

    @Override
    public void terminated() {
      host.config.environment().release();
    }
  }

  /** One of the groups of a host that outlives them. */
  record Shared(HostResources host, Function<Termination, Mono<Void>> onReleased)
      implements Tenancy {
    @Override
    public Mono<Void> awaitWrites() {
      // A host that stops starts no further node, and opening the log again makes it durable.
      return host.log().awaitWrites(!host.isStopping());
    }

    @Override
    public Mono<Void> release(Termination why) {
      return onReleased.apply(why);
    }
  }
}
