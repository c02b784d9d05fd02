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
import reactor.core.publisher.MonoSink;

/**
 * The proposals that the algorithm has not taken yet. They stay here while there is no leader, and
 * during a leadership transfer.
 */
final class ProposalQueue {

  private final RawNode node;
  private final long maxBatchBytes;
  private final BooleanSupplier mayChangeMembers;
  private final Map<SharedProposal<Void>, ByteString> commands = new LinkedHashMap<>();
  // The configuration changes of this member, which have no sender, and forwarded proposals.
  private final Map<SharedProposal<Void>, Message> messages = new LinkedHashMap<>();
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

  void add(SharedProposal<Void> proposal, ByteString command) {
    commands.put(proposal, command);
  }

  void add(SharedProposal<Void> proposal, Message message) {
    // A malformed entry terminates the driver, which must then fail this proposal too.
    messages.put(proposal, message);
    // A copy that waited here would take the capacity of the follower's new proposals.
    if (headers(message).stream().anyMatch(appended::contains)) {
      messages.remove(proposal);
      proposal.settle(MonoSink::success);
    }
  }

  private List<Header> headers(Message message) {
    return message.getEntriesList().stream()
        .filter(entry -> hasCommands && entry.getType() == EntryType.EntryNormal)
        .map(CommandEntry::header)
        .toList();
  }

  /** Removes a subscriber, and withdraws a proposal that has no other. */
  void cancel(SharedProposal<Void> proposal, MonoSink<Void> subscriber) {
    proposal.leave(subscriber);
    if (!proposal.isAwaited()) {
      commands.remove(proposal);
      messages.remove(proposal);
      proposal.withdraw();
    }
  }

  void fail(Throwable cause) {
    commands.keySet().forEach(proposal -> proposal.refuse(cause));
    messages.keySet().forEach(proposal -> proposal.refuse(cause));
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
    List<SharedProposal<Void>> proposals = new ArrayList<>();
    List<ByteString> batch = new ArrayList<>();
    long bytes = 0;
    for (var waiting : commands.entrySet()) {
      bytes += waiting.getValue().size() + LogSize.ENTRY_OVERHEAD;
      if (bytes > maxBatchBytes && !batch.isEmpty()) {
        break;
      }
      proposals.add(waiting.getKey());
      batch.add(waiting.getValue());
    }
    if (node.propose(batch).isDropped()) {
      return false;
    }
    for (SharedProposal<Void> proposal : proposals) {
      commands.remove(proposal);
      proposal.settle(MonoSink::success);
    }
    return true;
  }

  private boolean admit(SharedProposal<Void> proposal, Message message, ClusterMembers members) {
    for (Entry entry : message.getEntriesList()) {
      if (entry.getType() != EntryType.EntryNormal) {
        // The leader would silently append an empty entry instead.
        if (node.isConfChangePending() || members.isLeavingJoint()) {
          return false;
        }
        try {
          members.check(ConfChanges.decode(entry));
        } catch (IllegalArgumentException e) {
          proposal.refuse(e);
          return true;
        }
        if (!mayChangeMembers.getAsBoolean()) {
          return false;
        }
      }
    }
    List<Header> headers = headers(message);
    if (headers.stream().noneMatch(appended::contains)) {
      if (node.step(message).isDropped()) {
        return false;
      }
      headers.forEach(appended::add);
    }
    proposal.settle(MonoSink::success);
    return true;
  }
}
