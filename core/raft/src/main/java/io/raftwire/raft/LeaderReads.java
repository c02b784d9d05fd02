// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Read index requests that wait for a quorum to confirm this member's leadership (thesis, section
 * 6.4; etcd: {@code readOnly}). Requests are counted; a heartbeat carries the count, and its
 * response acknowledges all requests up to that count.
 */
final class LeaderReads {

  /** The count in a heartbeat's context: eight bytes, little-endian. */
  static final int CONTEXT_BYTES = Long.BYTES;

  // Callers repeat their requests, which would fill the heap of a leader that cannot commit.
  private static final int MAX_POSTPONED = 1024;

  private record Read(Message request, long index) {}

  private final RaftCore core;
  private final Runnable broadcastHeartbeat;
  private final ArrayDeque<Read> unconfirmed = new ArrayDeque<>(0);
  private long confirmed;

  // The highest count that each member has confirmed.
  private final Map<Long, Long> acks = new HashMap<>();

  LeaderReads(RaftCore core, Runnable broadcastHeartbeat) {
    this.core = core;
    this.broadcastHeartbeat = broadcastHeartbeat;
  }

  /** Handles a read index request from the local application or forwarded by a follower. */
  void request(Message request) {
    if (hasCommittedInTerm()) {
      confirm(request);
    } else {
      // Earlier leaders may have committed more than this one knows. Unlike in etcd, a single voter
      // also waits: its commit index is not fsynced and may have been lost in a crash.
      core.postponedReads().add(request);
      if (core.postponedReads().size() > MAX_POSTPONED) {
        core.postponedReads().remove(0);
      }
    }
  }

  private boolean hasCommittedInTerm() {
    return core.log().term(core.log().committed()).orElse(0) == core.term();
  }

  /** Processes the reads postponed until this leader committed an entry of its term. */
  void requestPostponed() {
    if (!core.postponedReads().isEmpty()) {
      Message[] postponed = core.postponedReads().toArray(Message[]::new);
      core.postponedReads().clear();
      for (Message request : postponed) {
        confirm(request);
      }
    }
  }

  private void confirm(Message request) {
    long index = core.log().committed();
    if (isOnlyVoter() || core.config().readOnlyOption() == ReadOnlyOption.LEASE_BASED) {
      respond(request, index);
      return;
    }
    unconfirmed.add(new Read(request, index));
    acks.put(core.id(), requested());
    broadcastHeartbeat.run();
  }

  /** A leader that is not the single voter needs confirmation: that voter can elect itself. */
  private boolean isOnlyVoter() {
    return core.members().isSingleton() && core.members().voters().contains(core.id());
  }

  private long requested() {
    return confirmed + unconfirmed.size();
  }

  /** Returns the heartbeat context that confirms all pending reads; empty if there are none. */
  ByteString heartbeatContext() {
    if (unconfirmed.isEmpty()) {
      return ByteString.EMPTY;
    }
    ByteBuffer context = ByteBuffer.allocate(CONTEXT_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    return ByteString.copyFrom(context.putLong(requested()).flip());
  }

  /** Handles the context of a heartbeat response, which may be empty. */
  void acknowledge(long from, ByteString context) {
    if (core.config().readOnlyOption() != ReadOnlyOption.SAFE || context.isEmpty()) {
      return;
    }
    long count = context.asReadOnlyByteBuffer().order(ByteOrder.LITTLE_ENDIAN).getLong();
    // Cap the count at the number of reads requested so far.
    acks.merge(from, Unsigned.min(count, requested()), Unsigned::max);
    long quorum = core.members().voters().committedIndex(id -> acks.getOrDefault(id, 0L));
    while (Unsigned.less(confirmed, quorum) && !unconfirmed.isEmpty()) {
      Read read = unconfirmed.remove();
      confirmed++;
      respond(read.request, read.index);
    }
  }

  private void respond(Message request, long index) {
    if (request.getFrom() == 0 || request.getFrom() == core.id()) {
      core.readStates().add(new ReadState(index, request.getEntries(0).getData()));
    } else {
      core.send(
          core.newResponse(request, MessageType.MsgReadIndexResp)
              .setIndex(index)
              .addAllEntries(request.getEntriesList()));
    }
  }
}
