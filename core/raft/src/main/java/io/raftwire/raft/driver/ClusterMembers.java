// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raftpb.ConfChangeType.ConfChangeRemoveNode;
import static io.raftwire.raftpb.ConfChangeType.ConfChangeUpdateNode;
import static java.util.stream.Collectors.toMap;

import io.raftwire.CheckReturnValue;
import io.raftwire.InternalApi;
import io.raftwire.MemberId;
import io.raftwire.Peer;
import io.raftwire.PeerUrl;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.raft.internal.quorum.Changer;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raft.internal.quorum.IdSet;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeV2;
import io.raftwire.raftpb.SnapshotMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of a cluster as of one entry, with their URLs and the ids of those that were removed
 * (etcd: {@code membership.RaftCluster}). Immutable.
 *
 * <p>A {@link RaftDriver} maintains this value, stores it with each snapshot, and updates its
 * transport. An application with a {@code RawNode} calls {@link #apply}, {@link #restore}, {@link
 * #toSnapshot} and {@link #updatePeers} itself.
 */
public final class ClusterMembers {

  /** The members before the first entry. */
  public static final ClusterMembers EMPTY =
      new ClusterMembers(Configuration.EMPTY, Map.of(), Set.of());

  private static final Logger log = LoggerFactory.getLogger(ClusterMembers.class);

  private static final String REMOVED = "removed";

  private final Configuration configuration;
  private final Map<MemberId, PeerUrls> urls;
  private final Set<MemberId> removed;

  private ClusterMembers(
      Configuration configuration, Map<MemberId, PeerUrls> urls, Set<MemberId> removed) {
    this.configuration = configuration;
    this.urls = urls;
    this.removed = removed;
  }

  /** Returns the voters in ascending order. In a joint configuration, those are both halves. */
  public List<MemberId> voters() {
    return ids(configuration.voters().voters());
  }

  /** Returns the learners in ascending order. */
  public List<MemberId> learners() {
    return ids(configuration.learners());
  }

  /** Returns whether a joint change has begun, and is not complete yet. */
  public boolean isJoint() {
    return configuration.isJoint();
  }

  /** Returns a member's URLs, or empty if no change has supplied any. */
  public Optional<PeerUrls> urls(MemberId id) {
    return Optional.ofNullable(urls.get(id));
  }

  /** Returns whether the id has been a member, and is no longer one. */
  public boolean isRemoved(MemberId id) {
    return removed.contains(id);
  }

  /**
   * Returns the members after a committed change; see {@link ClusterChanges}. If its context is
   * malformed, the change takes effect without URLs, as it does on Go's members.
   *
   * @throws IllegalArgumentException if the configuration does not allow the change. That happens
   *     on every member, so skip the change.
   */
  @CheckReturnValue
  public ClusterMembers apply(ConfChangeV2 change) {
    Configuration next = Changer.apply(configuration, change).next();
    try {
      return with(next, ClusterChanges.urls(change), Set.of());
    } catch (IllegalArgumentException e) {
      log.warn("a committed change of the members has no valid URLs: {}", e.getMessage());
      return with(next, Map.of(), Set.of());
    }
  }

  /**
   * Returns the members as of a later snapshot. One from a Go member has no URLs, so the known ones
   * are kept.
   *
   * @throws IllegalArgumentException if the metadata is malformed
   */
  @CheckReturnValue
  public ClusterMembers restore(SnapshotMetadata snapshot) {
    Map<MemberId, PeerUrls> storedUrls = new TreeMap<>();
    Set<MemberId> storedRemoved = new TreeSet<>();
    for (String line : snapshot.getMembers().lines().toList()) {
      MemberId id = MemberId.parse(line.replaceFirst("=.*", ""));
      String value = line.substring(line.indexOf('=') + 1);
      if (value.equals(REMOVED)) {
        storedRemoved.add(id);
      } else {
        storedUrls.put(id, PeerUrls.parse(value));
      }
    }
    return with(Configuration.of(snapshot.getConfState()), storedUrls, storedRemoved);
  }

  /**
   * Returns the metadata of a snapshot with these members.
   *
   * @param index unsigned; the last entry that the snapshot covers
   * @param term unsigned; the term of that entry
   */
  public SnapshotMetadata toSnapshot(long index, long term) {
    StringJoiner lines = new StringJoiner("\n");
    urls.forEach((id, known) -> lines.add(id + "=" + known));
    removed.forEach(id -> lines.add(id + "=" + REMOVED));
    return SnapshotMetadata.newBuilder()
        .setIndex(index)
        .setTerm(term)
        .setConfState(configuration.toConfState())
        .setMembers(lines.toString())
        .build();
  }

  /**
   * Adds or updates the peers whose URLs are known, and removes those that were removed. Other
   * peers, which the application has added, stay as they are.
   */
  public void updatePeers(RaftTransport transport) {
    Map<MemberId, PeerUrls> peers = transport.peers().stream().collect(toMap(Peer::id, Peer::urls));
    removed.forEach(transport::removePeer);
    urls.forEach(
        (id, known) -> {
          boolean current = id.equals(transport.id()) || Objects.equals(known, peers.get(id));
          if (!current && !transport.addPeer(id, known)) {
            transport.updatePeer(id, known);
          }
        });
  }

  /**
   * Returns whether an id is a voter or a learner.
   *
   * @hidden
   */
  @InternalApi
  public boolean contains(long id) {
    return configuration.contains(id);
  }

  /**
   * Returns these members with other URLs for some of them.
   *
   * @hidden
   */
  @InternalApi
  public ClusterMembers withUrls(Map<MemberId, PeerUrls> others) {
    return with(configuration, others, Set.of());
  }

  /**
   * Returns whether the leader is about to leave a joint configuration.
   *
   * @hidden
   */
  @InternalApi
  public boolean isLeavingJoint() {
    return configuration.autoLeave();
  }

  /**
   * Checks a change before it is proposed. The repetition of one that has taken effect is valid.
   *
   * @throws IllegalArgumentException if it is invalid, or would harm a member
   * @hidden
   */
  @InternalApi
  public void check(ConfChangeV2 change) {
    Changer.apply(configuration, change);
    Map<MemberId, PeerUrls> proposed = ClusterChanges.urls(change);
    for (ConfChangeSingle single : change.getChangesList()) {
      MemberId id = MemberId.of(single.getNodeId());
      boolean member = contains(id.value());
      if (single.getType() == ConfChangeRemoveNode) {
        require(member || isRemoved(id), id, "a member");
      } else if (single.getType() == ConfChangeUpdateNode) {
        require(member, id, "a member");
      } else {
        // The two highest ids are those of RawNode's local threads.
        require(id.value() > 0 || id.value() < -2, id, "an id that is not reserved");
        require(!isRemoved(id), id, "an id that was never removed");
        // A mistyped id would otherwise disconnect a running member.
        PeerUrls known = urls.get(id);
        require(
            known == null || known.equals(proposed.getOrDefault(id, known)),
            id,
            "a new id, or the URLs " + known);
      }
    }
    checkUrls(change, proposed);
  }

  // Only new URLs count, so that members that share one already can still be changed.
  private void checkUrls(ConfChangeV2 change, Map<MemberId, PeerUrls> proposed) {
    Map<MemberId, PeerUrls> next = new TreeMap<>(urls);
    change.getChangesList().stream()
        .filter(single -> single.getType() == ConfChangeRemoveNode)
        .forEach(single -> next.remove(MemberId.of(single.getNodeId())));
    next.putAll(proposed);
    for (Map.Entry<MemberId, PeerUrls> member : proposed.entrySet()) {
      MemberId id = member.getKey();
      List<PeerUrl> added = new ArrayList<>(member.getValue().urls());
      urls(id).ifPresent(known -> added.removeAll(known.urls()));
      for (PeerUrl url : added) {
        next.forEach(
            (other, its) ->
                require(
                    other.equals(id) || !its.urls().contains(url),
                    id,
                    "a free URL, but %s belongs to member %s; move or remove that one first"
                        .formatted(url, other)));
      }
    }
  }

  private void require(boolean condition, MemberId id, String expected) {
    if (!condition) {
      throw new IllegalArgumentException(
          "member: %s (expected: %s); the cluster has %s".formatted(id, expected, this));
    }
  }

  private ClusterMembers with(
      Configuration next, Map<MemberId, PeerUrls> newUrls, Set<MemberId> newRemoved) {
    List<MemberId> members = ids(next.all());
    Map<MemberId, PeerUrls> nextUrls = new TreeMap<>(urls);
    nextUrls.putAll(newUrls);
    nextUrls.keySet().retainAll(members);
    Set<MemberId> nextRemoved = new TreeSet<>(removed);
    nextRemoved.addAll(newRemoved);
    nextRemoved.addAll(ids(configuration.all()));
    members.forEach(nextRemoved::remove);
    return new ClusterMembers(next, nextUrls, nextRemoved);
  }

  private static List<MemberId> ids(IdSet ids) {
    return ids.toList().stream().map(MemberId::of).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof ClusterMembers that
        && configuration.equals(that.configuration)
        && urls.equals(that.urls)
        && removed.equals(that.removed);
  }

  @Override
  public int hashCode() {
    return Objects.hash(configuration, urls, removed);
  }

  @Override
  public String toString() {
    return "the voters "
        + (isJoint() ? ids(configuration.voters().outgoing()) + " changing to " : "")
        + ids(configuration.voters().incoming())
        + (learners().isEmpty() ? "" : " and the learners " + learners())
        + (urls.isEmpty() ? "" : " at " + urls);
  }
}
