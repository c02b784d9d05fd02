// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.loop;

import io.raftwire.MemberId;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.internal.apply.Applier;
import io.raftwire.raft.node.internal.concurrent.Request;
import io.raftwire.raft.node.internal.leadership.Leadership;
import io.raftwire.raft.node.internal.membership.Reconfiguration;
import io.raftwire.raft.node.internal.peers.RaftState;
import io.raftwire.raft.node.internal.proto.ControlResponse;
import io.raftwire.raft.node.internal.proto.Operation;
import io.raftwire.raft.node.internal.read.Reads;
import io.raftwire.raft.node.internal.runtime.NodeContext;
import java.util.List;

/**
 * Runs a request once this member has caught up as far as the request needs: a query, a membership
 * operation or a leadership transfer.
 */
final class ReadBarrier {

  private final NodeContext node;
  private final RaftState state;
  private final Reads reads;
  private final Applier<?, ?> applier;
  private final Reconfiguration reconfiguration;
  private final Leadership leadership;

  ReadBarrier(
      NodeContext node,
      RaftState state,
      Reads reads,
      Applier<?, ?> applier,
      Reconfiguration reconfiguration,
      Leadership leadership) {
    this.node = node;
    this.state = state;
    this.reads = reads;
    this.applier = applier;
    this.reconfiguration = reconfiguration;
    this.leadership = leadership;
  }

  void read(List<Request<?>> batch, ReadConsistency consistency) {
    // Without a leader, they would otherwise time out before the applier could refuse them.
    RequestException refusal = applier.check().refusal(false);
    if (refusal != null) {
      batch.forEach(read -> read.fail(refusal));
    } else {
      reads.addAll(batch, consistency, index -> applier.read(batch));
    }
  }

  void readIndex(Request<Long> request) {
    reads.add(request, ReadConsistency.LINEARIZABLE, request::complete);
  }

  void awaitApplied(Request<Void> request, long index) {
    if (index > state.commitIndex && !state.isLeader() && node.settings().piggyback()) {
      reads.requestCommitIndex();
    }
    reads.awaitApplied(request, index, applied -> request.complete(null));
  }

  void operate(Request<ControlResponse> call, Operation operation) {
    if (!state.isReadyToLead()) {
      call.complete(reconfiguration.redirect());
      return;
    }
    // A deposed leader must not decide from its outdated members.
    reads.add(
        call,
        ReadConsistency.LINEARIZABLE,
        index -> {
          if (!call.isDone()) {
            call.complete(reconfiguration.handle(operation));
          }
        });
  }

  void transferLeadership(Request<Void> request, MemberId to) {
    // The member may be unknown only because this one lags.
    boolean known = leadership.findObstacle(to) == null;
    reads.add(
        request,
        known ? ReadConsistency.STALE : ReadConsistency.LINEARIZABLE,
        index -> leadership.transfer(request, to));
  }
}
