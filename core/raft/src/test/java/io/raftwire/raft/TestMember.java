// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.ByteString;
import io.raftwire.raft.internal.event.RaftEvent;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.stream.LongStream;

/** A member with in-memory storage that processes each Ready synchronously. */
final class TestMember {

  static final int ELECTION_TICKS = 10;

  final MemoryStorage storage = new MemoryStorage();
  final List<Entry> applied = new ArrayList<>();
  final List<ReadState> reads = new ArrayList<>();
  final List<RaftEvent> events = new ArrayList<>();
  RawNode node;

  /** A member of a cluster with the ids from 1 to its size, before its first start. */
  static TestMember of(int size) {
    TestMember member = new TestMember();
    ConfState members =
        ConfState.newBuilder()
            .addAllVoters(LongStream.rangeClosed(1, size).boxed().toList())
            .build();
    member.storage.applySnapshot(
        Snapshot.newBuilder()
            .setMetadata(SnapshotMetadata.newBuilder().setConfState(members))
            .build());
    return member;
  }

  /** With a log of entries of these terms, from index 1 on. */
  TestMember log(long... terms) {
    storage.append(entries(1, terms));
    return this;
  }

  TestMember state(long term, long vote, long commit) {
    storage.setHardState(
        HardState.newBuilder().setTerm(term).setVote(vote).setCommit(commit).build());
    return this;
  }

  /** Starts it without pre-votes and check-quorum, which the paper does not have. */
  TestMember start(long id) {
    return start(id, bound -> 0, settings -> {});
  }

  TestMember start(long id, IntUnaryOperator jitter, Consumer<RaftConfig.Builder> settings) {
    RaftConfig.Builder config =
        RaftConfig.builder(id, storage, jitter)
            .electionTicks(ELECTION_TICKS)
            .preVote(false)
            .checkQuorum(false)
            .listener(events::add);
    settings.accept(config);
    node = new RawNode(config.build());
    return this;
  }

  /** Elects this member with the votes of all others, and commits the first entry of its term. */
  TestMember lead() {
    node.campaign();
    for (Message message : work()) {
      node.step(responseTo(message, MessageType.MsgVoteResp).build());
    }
    acceptAll(work());
    work();
    return this;
  }

  /** Responds like followers that accept all entries. */
  void acceptAll(List<Message> messages) {
    for (Message message : messages) {
      if (message.getType() == MessageType.MsgApp) {
        node.step(accept(message));
      }
    }
  }

  /** Starts a message from a peer to member 1. */
  static Message.Builder messageFrom(long peer, MessageType type, long term) {
    return Message.newBuilder().setType(type).setFrom(peer).setTo(1).setTerm(term);
  }

  static Message accept(Message append) {
    return responseTo(append, MessageType.MsgAppResp)
        .setIndex(append.getIndex() + append.getEntriesCount())
        .build();
  }

  static Message.Builder responseTo(Message message, MessageType type) {
    return Message.newBuilder()
        .setType(type)
        .setFrom(message.getTo())
        .setTo(message.getFrom())
        .setTerm(message.getTerm());
  }

  /** Persists and applies the pending work, and returns the messages to send. */
  List<Message> work() {
    List<Message> sent = new ArrayList<>();
    while (node.hasReady()) {
      Ready ready = node.ready();
      if (ready.hardState() != null) {
        storage.setHardState(ready.hardState());
      }
      if (ready.snapshot() != null) {
        storage.applySnapshot(ready.snapshot());
      }
      storage.append(ready.entries());
      sent.addAll(ready.messages());
      for (Entry entry : ready.committedEntries()) {
        applied.add(entry);
        if (entry.getType() != EntryType.EntryNormal) {
          node.applyConfChange(ConfChanges.decode(entry));
        }
      }
      reads.addAll(ready.readStates());
      node.advance();
    }
    return sent;
  }

  void tick(int times) {
    for (int i = 0; i < times; i++) {
      node.tick();
    }
  }

  RaftRole role() {
    return node.status().softState().role();
  }

  long term() {
    return node.status().term();
  }

  long commit() {
    return node.status().commit();
  }

  /** The terms of all entries of the log. */
  List<Long> terms() {
    return storage.entries(1, storage.lastIndex() + 1, Long.MAX_VALUE).stream()
        .map(Entry::getTerm)
        .toList();
  }

  static List<Entry> entries(long from, long... terms) {
    List<Entry> entries = new ArrayList<>();
    for (long term : terms) {
      entries.add(
          Entry.newBuilder()
              .setIndex(from + entries.size())
              .setTerm(term)
              .setData(ByteString.copyFromUtf8("e"))
              .build());
    }
    return entries;
  }
}
