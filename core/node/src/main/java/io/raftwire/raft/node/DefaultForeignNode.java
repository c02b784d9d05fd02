// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.lifecycle.AbstractReplica;
import io.raftwire.raft.node.spi.ForeignNode;
import io.raftwire.raftpb.ConfChange;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** A member of a cluster of another implementation. */
final class DefaultForeignNode<C, R extends @Nullable Object, S extends StateMachine<C, R>>
    extends AbstractReplica<C, R, S> implements ForeignNode<C, R, S> {
  /** Creates a node that is not started. */
  DefaultForeignNode(SingleGroupHost<C, R, S> own) {
    super(own.spec, own.replica, own.host);
  }

  @Override
  public Mono<Long> proposeConfChange(ConfChange change) {
    Objects.requireNonNull(change, "change");
    return lifecycle.raft.propose(change);
  }

  @Override
  public Mono<Void> transferLeadership(MemberId to) {
    Objects.requireNonNull(to, "to");
    return lifecycle.raft.transferLeadership(to);
  }
}
