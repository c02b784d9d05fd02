// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.etcd.store.membership;

import com.google.protobuf.ByteString;
import io.raftwire.examples.etcd.protocol.EtcdError;
import io.raftwire.examples.etcd.protocol.EtcdException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A membership change, mirroring raft's {@code ConfChange}.
 *
 * @param id the member ID, unsigned
 * @param context etcd's description of the member, in JSON
 */
public record MemberChange(Type type, long id, ByteString context) {

  /** The change types, in the order of raft's enum values. */
  public enum Type {
    ADD,
    REMOVE,
    UPDATE,
    ADD_LEARNER
  }

  /** Returns a change that adds a voter or a learner. */
  public static MemberChange add(Member member) {
    return new MemberChange(
        member.learner() ? Type.ADD_LEARNER : Type.ADD, member.id(), member.json().toBytes());
  }

  /** Returns a change that permanently removes a member. */
  public static MemberChange remove(long id) {
    return new MemberChange(Type.REMOVE, id, ByteString.EMPTY);
  }

  /** Returns a change that updates the peer URLs of a member. */
  public static MemberChange update(long id, List<String> peerUrls) {
    Member member = new Member(id, peerUrls, false, "", List.of());
    return new MemberChange(Type.UPDATE, id, member.json().toBytes());
  }

  /** Returns a change that promotes a learner to a voter. */
  public static MemberChange promote(long id) {
    Member member = new Member(id, List.of(), false, "", List.of());
    return new MemberChange(Type.ADD, id, member.json().put("isPromote", true).toBytes());
  }

  private boolean adds() {
    return type == Type.ADD || type == Type.ADD_LEARNER;
  }

  /** Returns whether this change promotes a learner. */
  public boolean promotes() {
    return adds() && JsonObject.parse(context).isTrue("isPromote");
  }

  /**
   * Validates this change (etcd's ValidateConfigurationChange).
   *
   * @param members the members before the change
   * @param removed tests whether an ID belongs to a removed member, and so can never be reused
   * @throws EtcdException if the change is invalid
   */
  public void check(Collection<Member> members, LongPredicate removed, int maxLearners) {
    if (removed.test(id)) {
      throw new EtcdException(EtcdError.MEMBER_NOT_FOUND);
    }
    @Nullable Member member =
        members.stream().filter(one -> one.id() == id).findFirst().orElse(null);
    boolean isNew = adds() && !promotes();
    if (isNew && member != null) {
      throw new EtcdException(EtcdError.MEMBER_EXISTS);
    }
    if (!isNew && member == null) {
      throw new EtcdException(EtcdError.MEMBER_NOT_FOUND);
    }
    if (member != null && promotes() && !member.learner()) {
      throw new EtcdException(EtcdError.MEMBER_NOT_LEARNER);
    }
    if (isNew || type == Type.UPDATE) {
      checkUrls(members);
    }
    if (isNew
        && type == Type.ADD_LEARNER
        && members.stream().filter(Member::learner).count() >= maxLearners) {
      throw new EtcdException(EtcdError.TOO_MANY_LEARNERS);
    }
  }

  private void checkUrls(Collection<Member> members) {
    Set<String> urls = new HashSet<>(Member.of(context).peerUrls());
    for (Member other : members) {
      if (other.id() != id && other.peerUrls().stream().anyMatch(urls::contains)) {
        throw new EtcdException(EtcdError.PEER_URL_EXISTS);
      }
    }
  }
}
