// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raftpb.ConfChangeType.ConfChangeAddLearnerNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeAddNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeRemoveNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeUpdateNode;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.ConfChanges;
import io.raftwire.raftpb.ConfChange;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfChangeV2;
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

  /**
   * Gives a member new URLs, which no other member may have. If a majority has moved, this change
   * cannot commit, so pass the new URLs to {@link RaftDriver.Builder#peerUrls} on each member.
   */
  public static ConfChange update(MemberId id, PeerUrls urls) {
    return change(ConfChangeUpdateNode, id, urls.toString());
  }

  /**
   * Removes a member. Its id cannot be added again. The removal of the leader may cause an
   * election, so call {@link RaftDriver#transferLeadership()} on the member first.
   *
   * <p>The removed member fails with a {@code MemberRemovedException} when a remaining voter
   * refuses its messages. Do not stop it earlier. If the leader dies before the others have learned
   * of the removal, they may need the removed member's vote to elect a new leader.
   */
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

  private static ConfChange change(ConfChangeType type, MemberId id, String urls) {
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
