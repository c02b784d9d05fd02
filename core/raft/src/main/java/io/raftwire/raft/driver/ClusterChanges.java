// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raftpb.ConfChangeType.ConfChangeAddLearnerNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeAddNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeRemoveNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeUpdateNode;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.EntryType;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Creates the configuration changes from which {@link ClusterMembers} learns the members' URLs.
 *
 * <p>The context of a change has the URLs of its member, separated by commas, as in etcd's {@code
 * contrib/raftexample}. That of a joint change has a line {@code id=urls} for each member.
 */
public final class ClusterChanges {

  private ClusterChanges() {}

  /** Adds a voter, or promotes a learner that has these URLs. */
  public static ConfChange addVoter(MemberId id, PeerUrls urls) {
    return change(ConfChangeAddNode, id, urls.toString());
  }

  /** Adds a learner, which gets the log but does not count towards the quorum. */
  public static ConfChange addLearner(MemberId id, PeerUrls urls) {
    return change(ConfChangeAddLearnerNode, id, urls.toString());
  }

  /** Gives a member new URLs. */
  public static ConfChange update(MemberId id, PeerUrls urls) {
    return change(ConfChangeUpdateNode, id, urls.toString());
  }

  /** Removes a member. Its id cannot be added again. */
  public static ConfChange remove(MemberId id) {
    return change(ConfChangeRemoveNode, id, "");
  }

  /**
   * Combines changes into one that passes through a joint configuration (thesis, section 4.3). The
   * leader leaves that configuration by itself.
   */
  public static ConfChangeV2 joint(ConfChange first, ConfChange... others) {
    ConfChangeV2.Builder joint = ConfChangeV2.newBuilder();
    StringJoiner context = new StringJoiner("\n");
    for (ConfChange change : Stream.concat(Stream.of(first), Stream.of(others)).toList()) {
      ConfChangeV2 single = ConfChanges.toV2(change);
      joint.addAllChanges(single.getChangesList());
      urls(single).forEach((id, urls) -> context.add(id + "=" + urls));
    }
    return joint.setContext(ByteString.copyFromUtf8(context.toString())).build();
  }

  /**
   * Returns the first entries of a cluster that one member founds. The others may get only some of
   * them. With an entry for each founder, they could then take a few founders for all, and form a
   * second quorum. Here, each incomplete configuration needs the vote of the founding member.
   */
  static List<Entry> founding(MemberId self, Map<MemberId, PeerUrls> founders) {
    PeerUrls.checkDisjoint("founders", founders.values());
    ConfChange own = addVoter(self, requireNonNull(founders.get(self)));
    if (founders.size() == 1) {
      return List.of(entry(own));
    }
    ConfChange[] others =
        new TreeMap<>(founders)
            .entrySet().stream()
                .filter(founder -> !founder.getKey().equals(self))
                .map(founder -> addVoter(founder.getKey(), founder.getValue()))
                .toArray(ConfChange[]::new);
    return List.of(entry(own), entry(joint(own, others)), entry(ConfChangeV2.getDefaultInstance()));
  }

  static Entry entry(ConfChange change) {
    return Entry.newBuilder()
        .setType(EntryType.EntryConfChange)
        .setData(change.toByteString())
        .build();
  }

  static Entry entry(ConfChangeV2 change) {
    return Entry.newBuilder()
        .setType(EntryType.EntryConfChangeV2)
        .setData(change.toByteString())
        .build();
  }

  static ConfChange change(ConfChangeType type, MemberId id, String urls) {
    ConfChange.Builder change = ConfChange.newBuilder().setType(type).setNodeId(id.value());
    return (urls.isEmpty() ? change : change.setContext(ByteString.copyFromUtf8(urls))).build();
  }

  /**
   * Returns the URLs in the context of a change.
   *
   * @throws IllegalArgumentException if the context is malformed
   */
  static Map<MemberId, PeerUrls> urls(ConfChangeV2 change) {
    List<MemberId> ids =
        change.getChangesList().stream()
            .filter(single -> single.getType() != ConfChangeRemoveNode)
            .map(ConfChangeSingle::getNodeId)
            .map(MemberId::of)
            .toList();
    Map<MemberId, PeerUrls> urls = new TreeMap<>();
    // Without an id, the context belongs to the only member that needs URLs.
    for (String line : change.getContext().toStringUtf8().lines().toList()) {
      if (line.matches("\\p{XDigit}+=.*")) {
        String[] idAndUrls = line.split("=", 2);
        urls.put(MemberId.parse(idAndUrls[0]), PeerUrls.parse(idAndUrls[1]));
      } else if (ids.size() == 1) {
        urls.put(ids.get(0), PeerUrls.parse(line));
      } else if (!ids.isEmpty()) {
        throw new IllegalArgumentException(
            "context: %s (expected: a line id=urls for each of %s)".formatted(line, ids));
      }
    }
    urls.keySet().retainAll(ids);
    return urls;
  }
}
