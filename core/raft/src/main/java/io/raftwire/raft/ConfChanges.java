// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.InternalApi;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeTransition;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import org.jspecify.annotations.Nullable;

/** Utilities for configuration changes in their two encodings, V1 and V2. */
public final class ConfChanges {

  private ConfChanges() {}

  /**
   * Decodes the change in an entry, for {@link RawNode#applyConfChange}. Application data attached
   * to the change is in its context.
   *
   * @throws IllegalArgumentException if the entry has another type or cannot be parsed
   */
  public static ConfChangeV2 decode(Entry entry) {
    try {
      return switch (entry.getType()) {
        case EntryConfChange -> toV2(ConfChange.parseFrom(entry.getData()));
        case EntryConfChangeV2 -> ConfChangeV2.parseFrom(entry.getData());
        case EntryNormal ->
            throw new IllegalArgumentException(
                "entry type: EntryNormal (expected: EntryConfChange or EntryConfChangeV2)");
      };
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("unreadable membership change: " + e.getMessage(), e);
    }
  }

  /** Converts a change to the V2 encoding. */
  public static ConfChangeV2 toV2(ConfChange change) {
    ConfChangeV2.Builder result =
        ConfChangeV2.newBuilder()
            .addChanges(
                ConfChangeSingle.newBuilder()
                    .setType(change.getType())
                    .setNodeId(change.getNodeId()));
    if (change.hasContext()) {
      result.setContext(change.getContext());
    }
    return result.build();
  }

  /**
   * Converts a change to the V1 encoding, the only one that etcd servers accept. Returns null if V1
   * cannot express it.
   *
   * @hidden
   */
  @InternalApi
  public static @Nullable ConfChange toV1(ConfChangeV2 change) {
    if (change.getChangesCount() != 1 || !isAuto(change)) {
      return null;
    }
    ConfChangeSingle single = change.getChanges(0);
    ConfChange.Builder result =
        ConfChange.newBuilder().setType(single.getType()).setNodeId(single.getNodeId());
    if (change.hasContext()) {
      result.setContext(change.getContext());
    }
    return result.build();
  }

  /** Returns whether the change uses joint consensus only when necessary. */
  static boolean isAuto(ConfChangeV2 change) {
    return change.getTransition() == ConfChangeTransition.ConfChangeTransitionAuto;
  }

  static Message propose(ConfChange change) {
    return propose(
        Entry.newBuilder().setType(EntryType.EntryConfChange).setData(change.toByteString()));
  }

  static Message propose(ConfChangeV2 change) {
    return propose(
        Entry.newBuilder().setType(EntryType.EntryConfChangeV2).setData(change.toByteString()));
  }

  /** Returns a proposal to leave the joint configuration. It is empty, so no size limit applies. */
  static Message leaveJoint() {
    return propose(Entry.newBuilder().setType(EntryType.EntryConfChangeV2));
  }

  private static Message propose(Entry.Builder entry) {
    return Message.newBuilder().setType(MessageType.MsgProp).addEntries(entry).build();
  }
}
