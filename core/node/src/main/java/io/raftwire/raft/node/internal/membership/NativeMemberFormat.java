// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.membership;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.MembersRecord;
import io.raftwire.raft.node.spi.MemberFormat;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.Snapshot;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Raftwire's own description of members: the records of {@code node.proto}. */
public final class NativeMemberFormat implements MemberFormat {

  public static final NativeMemberFormat INSTANCE = new NativeMemberFormat();

  private NativeMemberFormat() {}

  @Override
  public ByteString context(Member member, Members before) {
    return toRecord(member).toByteString();
  }

  @Override
  public @Nullable Member read(ConfChange change, Members before) {
    return change.getType() == ConfChangeType.ConfChangeRemoveNode ? null : toMember(parse(change));
  }

  static MemberRecord parse(ConfChange change) {
    try {
      return MemberRecord.parseFrom(change.getContext());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed member: " + e.getMessage(), e);
    }
  }

  @Override
  public ByteString write(Members members) {
    return toRecord(members).toByteString();
  }

  @Override
  public Members read(Snapshot snapshot) {
    return parse(snapshot.getData());
  }

  static Members parse(ByteString data) {
    try {
      return toMembers(MembersRecord.parseFrom(data));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("malformed members: " + e.getMessage(), e);
    }
  }

  public static MemberRecord toRecord(Member member) {
    return MemberRecord.newBuilder()
        .setId(member.id().value())
        .setUrls(member.urls().toString())
        .setVoter(member.voter())
        .setPromoting(member.promoting())
        .setLeaving(member.leaving())
        .setPriority(member.priority())
        .setDirectoryId(member.directoryId())
        .setApplicationVersion(member.applicationVersion())
        .build();
  }

  public static MembersRecord toRecord(Members members) {
    MembersRecord.Builder stored = MembersRecord.newBuilder();
    members.all().values().forEach(member -> stored.addMembers(toRecord(member)));
    members.removed().forEach(id -> stored.addRemoved(id.value()));
    members.barred().forEach(member -> stored.addBarred(toRecord(member)));
    members.outgoing().forEach(id -> stored.addOutgoing(id.value()));
    return stored.build();
  }

  public static Member toMember(MemberRecord stored) {
    return new Member(
        MemberId.of(stored.getId()),
        PeerUrls.parse(stored.getUrls()),
        stored.getVoter(),
        stored.getPromoting(),
        stored.getLeaving(),
        stored.getPriority(),
        stored.getDirectoryId(),
        Math.max(0, stored.getApplicationVersion()));
  }

  public static Members toMembers(MembersRecord stored) {
    return new Members(
        stored.getMembersList().stream()
            .map(NativeMemberFormat::toMember)
            .collect(Collectors.toMap(Member::id, member -> member)),
        stored.getRemovedList().stream().map(MemberId::of).collect(Collectors.toSet()),
        stored.getBarredList().stream().map(NativeMemberFormat::toMember).toList(),
        stored.getOutgoingList().stream().map(MemberId::of).toList());
  }
}
