// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.event.RaftEvent.ConfChangeRefusal;
import io.raftwire.raft.internal.event.RaftEvent.ConfChangeRefused;
import io.raftwire.raft.internal.event.RaftEvent.InvalidMessage;
import io.raftwire.raft.internal.event.RaftEvent.JointLeaveProposed;
import io.raftwire.raft.internal.event.RaftEvent.ProposalDropped;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides which proposals the leader accepts, and appends them to its log. */
final class ProposalAdmission {

  private static final Entry EMPTY = Entry.newBuilder().setType(EntryType.EntryNormal).build();

  private final RaftCore core;
  private final RaftLog log;

  // At or after the last configuration change in the log. The next change must wait until this
  // index is applied (thesis, section 4.1). Initially the last index, since any entry of an earlier
  // leader may be a change.
  private long pendingConfIndex;

  private long uncommittedBytes;

  ProposalAdmission(RaftCore core) {
    this.core = core;
    this.log = core.log();
    this.pendingConfIndex = log.lastIndex();
  }

  /** Appends the proposed entries, all or none. */
  StepResult propose(Message proposal) {
    List<Entry> entries = new ArrayList<>(proposal.getEntriesCount());
    long last = log.lastIndex();
    long previousConfIndex = pendingConfIndex;
    for (Entry proposed : proposal.getEntriesList()) {
      Entry entry = proposed;
      if (proposed.getType() != EntryType.EntryNormal) {
        ConfChangeV2 change;
        try {
          change = ConfChanges.decode(proposed);
        } catch (IllegalArgumentException e) {
          core.emit(
              new InvalidMessage(
                  MessageType.MsgProp, proposal.getFrom(), String.valueOf(e.getMessage())));
          pendingConfIndex = previousConfIndex;
          return StepResult.INVALID_MESSAGE;
        }
        if (isRefused(change)) {
          entry = EMPTY;
        } else {
          pendingConfIndex = last + entries.size() + 1;
        }
      } else if (entries.isEmpty()) {
        entry = core.stamped(proposed);
      }
      entries.add(entry);
    }
    StepResult result = append(entries);
    if (result != StepResult.OK) {
      // etcd keeps the index of a dropped change, and so refuses the next one.
      pendingConfIndex = previousConfIndex;
    }
    return result;
  }

  boolean isConfChangePending() {
    return Unsigned.less(log.applied(), pendingConfIndex);
  }

  private boolean isRefused(ConfChangeV2 change) {
    ConfChangeRefusal refusal = refusal(change);
    if (refusal == null || !core.config().confChangeValidation()) {
      return false;
    }
    core.emit(
        new ConfChangeRefused(refusal, change, core.confState(), pendingConfIndex, log.applied()));
    return true;
  }

  private @Nullable ConfChangeRefusal refusal(ConfChangeV2 change) {
    if (isConfChangePending()) {
      return ConfChangeRefusal.PENDING;
    }
    boolean empty = change.getChangesCount() == 0;
    if (!core.members().isJoint()) {
      return empty ? ConfChangeRefusal.NOT_JOINT : null;
    }
    // An empty change with a joint transition does not leave the joint configuration. etcd's leader
    // accepts it, but no member can apply it.
    return empty && ConfChanges.isAuto(change) ? null : ConfChangeRefusal.JOINT;
  }

  /** Appends entries under this leader's term. */
  StepResult append(List<Entry> proposed) {
    long bytes = Entries.payloadSize(proposed);
    // The first proposal is accepted regardless of size; empty ones are always accepted.
    if (uncommittedBytes > 0
        && bytes > 0
        && uncommittedBytes + bytes > core.config().maxUncommittedBytes()) {
      core.emit(new ProposalDropped(StepResult.UNCOMMITTED_LIMIT, core.id(), core.term()));
      return StepResult.UNCOMMITTED_LIMIT;
    }
    uncommittedBytes += bytes;
    long index = log.lastIndex();
    List<Entry> entries = new ArrayList<>(proposed.size());
    for (Entry entry : proposed) {
      entries.add(entry.toBuilder().setTerm(core.term()).setIndex(++index).build());
    }
    log.append(entries);
    // The leader acknowledges its own entries like a follower: only after they are persisted.
    core.send(
        Message.newBuilder().setType(MessageType.MsgAppResp).setTo(core.id()).setIndex(index));
    return StepResult.OK;
  }

  /** Releases applied bytes from the uncommitted size, and triggers auto-leave when it is due. */
  void applied(long payloadBytes) {
    if (core.members().autoLeave() && !core.defersAutoLeave() && !isConfChangePending()) {
      leaveJoint();
    }
    uncommittedBytes = Math.max(0, uncommittedBytes - payloadBytes);
  }

  // A dropped proposal is retried when the next entry is applied.
  private void leaveJoint() {
    ConfState members = core.confState();
    StepResult result = core.step(ConfChanges.leaveJoint());
    core.emit(new JointLeaveProposed(members, result));
  }
}
