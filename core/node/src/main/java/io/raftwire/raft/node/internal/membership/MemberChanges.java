// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.MemberId;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.proto.MembersRecord;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeTransition;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Computes the members from the log's configuration changes. Each affects one member (Raft thesis,
 * section 4.1), or enters or leaves a joint configuration that exchanges voters (section 4.3).
 */
public final class MemberChanges {

  /** The change that leaves a joint configuration. */
  public static final ConfChangeV2 LEAVE_JOINT = ConfChangeV2.getDefaultInstance();

  private MemberChanges() {}

  /** Decodes an entry's change of one member, or throws an {@link IllegalArgumentException}. */
  public static ConfChange decode(Entry entry) {
    try {
      ConfChange change =
          entry.getType() == EntryType.EntryConfChange
              ? ConfChange.parseFrom(entry.getData())
              : ConfChanges.toV1(ConfChanges.decode(entry));
      if (change == null) {
        throw new IllegalArgumentException(
            "a joint configuration (expected: a change of one member)");
      }
      // The parser moves an unknown type to the unknown fields, and the getter returns the default.
      if (change.getUnknownFields().hasField(ConfChange.TYPE_FIELD_NUMBER)) {
        throw new IllegalArgumentException(
            "an unknown configuration change (expected: type 0 to 3)");
      }
      return change;
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed configuration change: " + e.getMessage(), e);
    }
  }

  /**
   * Returns the members after an entry's change.
   *
   * @throws RuntimeException if the change is refused, as it then is on all members
   */
  public static Members apply(MemberFormat format, Entry entry, Members before) {
    ConfChangeV2 change = ConfChanges.decode(entry);
    if (before.isJoint()) {
      if (!change.equals(LEAVE_JOINT)) {
        throw new IllegalArgumentException(
            "a change within a joint configuration (expected: one that leaves it)");
      }
      return new Members(before.all(), before.removed(), before.barred(), List.of());
    }
    // Members of another implementation would not understand the context.
    if (!(format instanceof NativeMemberFormat)
        || change.getTransition() != ConfChangeTransition.ConfChangeTransitionJointExplicit) {
      return apply(format, decode(entry), before);
    }
    Map<MemberId, Member> all = new TreeMap<>(before.all());
    Members changed = NativeMemberFormat.parse(change.getContext());
    all.putAll(changed.all());
    Members after = new Members(all, before.removed(), before.barred(), before.voters());
    // Raft applies the list of changes, so that must say the same as the context.
    if (!change.getChangesList().equals(enterJoint(changed.all().values()).getChangesList())
        || all.size() != before.all().size()
        || after.voters().isEmpty()
        || !after.isJoint()) {
      throw new IllegalArgumentException(
          "a malformed joint configuration (expected: promotions and demotions of members)");
    }
    return after;
  }

  /** Returns the members after a change of one of them, or throws if that is refused. */
  public static Members apply(MemberFormat format, ConfChange change, Members before) {
    Member described = format.read(change, before);
    MemberId id = MemberId.of(change.getNodeId());
    Member existing = before.all().get(id);
    Map<MemberId, Member> all = new TreeMap<>(before.all());
    Set<MemberId> removed = new TreeSet<>(before.removed());
    ConfChangeType type = change.getType();
    if (id.value() == 0 || removed.contains(id)) {
      throw new IllegalArgumentException(
          "member id: " + id + " (expected: one that was never removed)");
    }
    if (type == ConfChangeType.ConfChangeRemoveNode) {
      all.remove(id);
      removed.add(id);
    } else if (described != null
        && (existing != null || type != ConfChangeType.ConfChangeUpdateNode)) {
      boolean voter =
          type == ConfChangeType.ConfChangeAddNode
              || (type == ConfChangeType.ConfChangeUpdateNode
                  && existing != null
                  && existing.voter());
      all.put(
          id,
          new Member(
              id,
              described.urls(),
              voter,
              described.promoting() && !voter,
              described.leaving() && !voter,
              described.priority(),
              described.directoryId(),
              described.applicationVersion()));
    } else {
      throw new IllegalArgumentException(
          "member id: " + id + " (expected: one of " + all.keySet() + ")");
    }
    List<Member> barred =
        format instanceof NativeMemberFormat
            ? BarredMembers.barredAfter(NativeMemberFormat.parse(change), before)
            : List.of();
    Members after = new Members(all, removed, barred, List.of());
    if (after.voters().isEmpty()) {
      throw new IllegalArgumentException("the change of member " + id + " would leave no voter");
    }
    return after;
  }

  public static ConfChange change(ConfChangeType type, MemberId id, ByteString context) {
    return ConfChange.newBuilder().setType(type).setNodeId(id.value()).setContext(context).build();
  }

  /** Returns the change that gives existing members new roles at once, in a joint configuration. */
  public static ConfChangeV2 enterJoint(Collection<Member> changed) {
    ConfChangeV2.Builder change =
        ConfChangeV2.newBuilder()
            .setTransition(ConfChangeTransition.ConfChangeTransitionJointExplicit);
    MembersRecord.Builder context = MembersRecord.newBuilder();
    for (Member member : changed.stream().sorted(Comparator.comparing(Member::id)).toList()) {
      context.addMembers(NativeMemberFormat.toRecord(member));
      change
          .addChangesBuilder()
          .setNodeId(member.id().value())
          .setType(
              member.voter()
                  ? ConfChangeType.ConfChangeAddNode
                  : ConfChangeType.ConfChangeAddLearnerNode);
    }
    return change.setContext(context.build().toByteString()).build();
  }

  /** Returns the first entries of a new cluster, which are the same on all initial members. */
  public static List<ConfChange> initial(MemberFormat format, List<Member> founders) {
    return founders.stream()
        .map(
            one ->
                change(
                    ConfChangeType.ConfChangeAddNode, one.id(), format.context(one, Members.NONE)))
        .toList();
  }
}
