// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static io.raftwire.raftpb.MessageType.MsgApp;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.MemberId;
import io.raftwire.internal.LogLimiter;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the logs of two foundings apart. Those have the same cluster id, members and terms, so Raft
 * would take the entries of one for the other's. The first leader therefore commits a random id
 * before any command. Each exchange starts with a message that has the id, and a member with
 * another id takes no part in it.
 */
public final class FoundingId {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  // This member has not reached the entry with the id.
  private static final long OPEN = 0;
  // A snapshot of Go's has replaced that entry.
  private static final long UNKNOWN = 1;
  // The first leader was of Go or of release 0.1.0, and has committed no id.
  private static final long NONE = 2;

  private final LogLimiter foreigners = new LogLimiter();
  private volatile long id = OPEN;

  /** Returns the value for a snapshot's metadata. From any thread. */
  long value() {
    return id;
  }

  boolean isOpen() {
    return id == OPEN;
  }

  /** Returns an entry with a new id. It changes no member, so every implementation ignores it. */
  public static Entry newEntry() {
    long random = ThreadLocalRandom.current().nextLong() | Long.MIN_VALUE;
    return ChangeEntries.entry(
        ConfChange.newBuilder().setType(ConfChangeType.ConfChangeUpdateNode).setId(random).build());
  }

  /** Notes the next committed entry. */
  void committed(Entry entry) {
    if (isOpen() && entry.getTerm() > EmptyStart.FOUNDING_TERM) {
      id = entry.getType() == EntryType.EntryConfChange ? idIn(entry) : NONE;
    }
  }

  /** Returns the founding id in a change, which is negative. A positive result means none. */
  public static long idIn(Entry entry) {
    try {
      ConfChange change = ConfChange.parseFrom(entry.getData());
      return change.getNodeId() == 0 && change.getId() < 0 ? change.getId() : NONE;
    } catch (InvalidProtocolBufferException e) {
      return NONE; // The loop skips this entry, and logs that.
    }
  }

  /** Notes a snapshot that replaces the entries so far. */
  void restored(SnapshotMetadata snapshot) {
    if (isOpen()) {
      long absent = snapshot.getMembers().isEmpty() ? UNKNOWN : NONE;
      id = snapshot.hasFoundingId() ? snapshot.getFoundingId() : absent;
    }
  }

  /** Adds the id to a message that can start an exchange. Go's members ignore that field. */
  Message stamp(Message message) {
    boolean starts =
        switch (message.getType()) {
          case MsgHeartbeat, MsgSnap, MsgVote, MsgPreVote -> true;
          // With the field, the transport could not use its compact encoding for entries.
          case MsgApp -> message.getEntriesCount() == 0;
          default -> false;
        };
    return starts && isKnown(id) ? message.toBuilder().setVote(id).build() : message;
  }

  /**
   * Returns whether this member may process a message.
   *
   * @param leader the leader whose message this member has admitted last, or 0
   * @param replaying whether this member has yet to reach its stored commit index after a restart
   * @throws IllegalStateException if it is from one of the voters, which leads another founding
   */
  boolean admits(Message message, long leader, ClusterMembers members, boolean replaying) {
    if (isOpen()) {
      return !replaying; // The replay has to reach the id first.
    }
    boolean unidentified = message.getFrom() != leader && message.getVote() != id;
    if (unidentified && mayBeFormerMember(message, members, replaying)) {
      return false;
    }
    if (!isKnown(id)) {
      return true;
    }
    if (message.getType() == MsgApp && message.getEntriesCount() > 0) {
      return message.getFrom() == leader;
    }
    if (!isKnown(message.getVote()) || message.getVote() == id) {
      return true;
    }
    MessageType type = message.getType();
    MemberId from = MemberId.of(message.getFrom());
    // What is left of a cluster after a force must not terminate its successor.
    if (type == MessageType.MsgVote
        || type == MessageType.MsgPreVote
        || !members.voters().contains(from)) {
      foreigners.warn(
          log,
          "{}: ignores member {}, which belongs to another founding of this cluster, such as the one before a force. Stop that member",
          MemberId.of(message.getTo()),
          from);
      return false;
    }
    throw new IllegalStateException(
        "the leader %s belongs to another founding of this cluster, which followed the loss of other members' storages. Each log may have acknowledged writes that the other lacks, so keep a copy of this member's storage. Then remove the member, and add one with a new id and an empty storage"
            .formatted(from));
  }

  // Release 0.1.0 and Go send no id. The transport refuses such a former member only once its
  // removal is published, and the replay of a forced log reaches that last.
  private static boolean mayBeFormerMember(
      Message message, ClusterMembers members, boolean replaying) {
    boolean refused =
        members.isRemoved(MemberId.of(message.getFrom()))
            && members.voters().contains(MemberId.of(message.getTo()));
    return refused || (replaying && !members.contains(message.getFrom()));
  }

  private static boolean isKnown(long id) {
    return id != OPEN && id != UNKNOWN;
  }
}
