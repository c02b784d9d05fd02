// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import com.google.protobuf.ByteString;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.CommandEntry.Header;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * The proposals that the algorithm has not taken yet. They stay here while there is no leader, and
 * during a leadership transfer.
 */
final class ProposalQueue {

  private final RawNode node;
  private final long maxBatchBytes;
  private final BooleanSupplier mayChangeMembers;
  private final Map<Requester<Void>, ByteString> commands = new LinkedHashMap<>();
  // The configuration changes of this member, which have no sender, and forwarded proposals.
  private final Map<Requester<Void>, Message> messages = new LinkedHashMap<>();
  private final DuplicateFilter appended = new DuplicateFilter();
  private boolean hasCommands;

  ProposalQueue(RawNode node, long maxBatchBytes, BooleanSupplier mayChangeMembers) {
    this.mayChangeMembers = mayChangeMembers;
    this.node = node;
    this.maxBatchBytes = maxBatchBytes;
  }

  /** Takes the forwarded entries for those of {@link Commands}, and ignores their copies. */
  void useCommands() {
    hasCommands = true;
  }

  void add(Requester<Void> requester, ByteString command) {
    commands.put(requester, command);
  }

  void add(Requester<Void> requester, Message proposal) {
    // A copy that waited here would take the capacity of the follower's new proposals.
    if (headers(proposal).stream().anyMatch(appended::contains)) {
      requester.success(null);
    } else {
      messages.put(requester, proposal);
    }
  }

  private List<Header> headers(Message proposal) {
    return proposal.getEntriesList().stream()
        .filter(entry -> hasCommands && entry.getType() == EntryType.EntryNormal)
        .map(CommandEntry::header)
        .toList();
  }

  void remove(Requester<Void> requester) {
    commands.remove(requester);
    messages.remove(requester);
  }

  void fail(Throwable cause) {
    commands.keySet().forEach(requester -> requester.error(cause));
    messages.keySet().forEach(requester -> requester.error(cause));
    commands.clear();
    messages.clear();
  }

  /** Proposes one batch of commands and the next message, and returns whether it removed any. */
  boolean admit(ClusterMembers members) {
    boolean batched = admitBatch();
    for (var waiting : messages.entrySet()) {
      if (admit(waiting.getKey(), waiting.getValue(), members)) {
        messages.remove(waiting.getKey());
        return true;
      }
    }
    return batched;
  }

  // The commands of a batch share one append and its response.
  private boolean admitBatch() {
    if (commands.isEmpty()) {
      return false;
    }
    List<Requester<Void>> requesters = new ArrayList<>();
    List<ByteString> batch = new ArrayList<>();
    long bytes = 0;
    for (var waiting : commands.entrySet()) {
      bytes += waiting.getValue().size() + LogSize.ENTRY_OVERHEAD;
      if (bytes > maxBatchBytes && !batch.isEmpty()) {
        break;
      }
      requesters.add(waiting.getKey());
      batch.add(waiting.getValue());
    }
    if (node.propose(batch).isDropped()) {
      return false;
    }
    for (Requester<Void> requester : requesters) {
      commands.remove(requester);
      requester.success(null);
    }
    return true;
  }

  private boolean admit(Requester<Void> requester, Message proposal, ClusterMembers members) {
    for (Entry entry : proposal.getEntriesList()) {
      if (entry.getType() != EntryType.EntryNormal) {
        // The leader would silently append an empty entry instead.
        if (node.isConfChangePending() || members.isLeavingJoint()) {
          return false;
        }
        try {
          members.check(ConfChanges.decode(entry));
        } catch (IllegalArgumentException e) {
          requester.error(e);
          return true;
        }
        if (!mayChangeMembers.getAsBoolean()) {
          return false;
        }
      }
    }
    List<Header> headers = headers(proposal);
    if (headers.stream().noneMatch(appended::contains)) {
      if (node.step(proposal).isDropped()) {
        return false;
      }
      headers.forEach(appended::add);
    }
    requester.success(null);
    return true;
  }
}
