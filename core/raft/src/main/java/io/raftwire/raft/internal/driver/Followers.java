// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raft.internal.quorum.JointConfig;
import io.raftwire.raft.internal.quorum.Vote;
import io.raftwire.raft.internal.quorum.VoteResult;
import io.raftwire.raft.internal.rules.CatchUpEntries;
import io.raftwire.raft.internal.rules.ReplicationMonitor;
import io.raftwire.raftpb.Message;
import io.raftwire.raftpb.MessageType;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a leader decides from its followers' progress: snapshots, compaction and its successor. */
final class Followers implements ReplicationMonitor.Voters {

  private static final Logger log = LoggerFactory.getLogger(RaftDriver.class);

  // The delay between snapshots doubles from one election timeout up to 2^5 of them.
  private static final int MAX_DOUBLINGS = 5;
  private static final int ATTEMPTS_BEFORE_WARNING = 2;

  /** The latest of the snapshots that a follower was sent without installing any. */
  private record Attempt(long index, int count, long notBefore) {}

  private final RawNode node;
  private final RaftConfig config;
  private final LogSize logSize;
  private final Map<Long, Long> lastResponses = new HashMap<>();
  private final Map<Long, Attempt> attempts = new HashMap<>();
  // The last index that each follower may have, by its latest rejection of an append.
  private final Map<Long, Long> rejectHints = new HashMap<>();
  // How much of an append each follower has received, and when its running snapshot transfer began.
  private final Map<Long, Long> receiveProgress = new HashMap<>();
  private final Map<Long, Long> transferStarts = new HashMap<>();
  // Whether each follower completes quorums, by its latest response to a heartbeat.
  private final Map<Long, Boolean> sure = new HashMap<>();
  private List<MemberId> voters = List.of();
  private long now;

  Followers(RawNode node, RaftConfig config, LogSize logSize) {
    this.node = node;
    this.config = config;
    this.logSize = logSize;
  }

  void tick(ClusterMembers members) {
    now++;
    voters = members.voters();
    lastResponses.values().removeIf(tick -> now - tick > 2L * config.electionTicks());
  }

  void responded(Message response) {
    lastResponses.put(response.getFrom(), now);
    if (response.getType() == MessageType.MsgHeartbeatResp) {
      receiveProgress.put(response.getFrom(), response.getIndex());
      sure.put(response.getFrom(), !EmptyStart.isFromUnsure(response));
    } else if (response.getReject() && response.getTerm() == node.status().term()) {
      rejectHints.put(response.getFrom(), response.getRejectHint());
    }
  }

  /**
   * Adds to a follower's heartbeat response how much of an append it has received. The index of
   * such a response is otherwise unused, and Go's raft ignores it.
   */
  static Message withReceiveProgress(Message response, long progress) {
    return progress == 0 ? response : response.toBuilder().setIndex(progress).build();
  }

  @Override
  public List<MemberId> voters() {
    return voters;
  }

  @Override
  public long match(MemberId member) {
    return node.match(member.value());
  }

  // The transport fails a snapshot that makes no progress, so its duration stands for its bytes.
  @Override
  public long bytesSent(MemberId member) {
    return receiveProgress.getOrDefault(member.value(), 0L)
        + (now - transferStarts.getOrDefault(member.value(), now));
  }

  void unreachable(long id) {
    lastResponses.remove(id);
  }

  /** Returns whether a MsgSnap may be sent now, and counts it as an attempt if so. */
  boolean trySnapshot(Message message) {
    long to = message.getTo();
    Attempt last = attempts.get(to);
    int failures = last == null || node.match(to) >= last.index() ? 0 : last.count();
    if (last != null && failures > 0 && now < last.notBefore()) {
      return false;
    }
    long index = message.getSnapshot().getMetadata().getIndex();
    if (failures == ATTEMPTS_BEFORE_WARNING) {
      log.warn(
          "{}: member {} has not installed the last {} snapshots, so further ones are sent less"
              + " often. If it runs Go's raft and was added after index {}, take a new snapshot."
              + " Otherwise, its log or this one has the cause",
          MemberId.of(config.id()),
          MemberId.of(to),
          failures,
          index);
    }
    attempts.put(to, new Attempt(index, failures + 1, now));
    transferStarts.put(to, now);
    return true;
  }

  /** Starts the delay before a follower's next snapshot, in case it does not install this one. */
  void snapshotEnded(long id) {
    transferStarts.remove(id);
    attempts.computeIfPresent(
        id,
        (key, last) -> {
          long delay = (long) config.electionTicks() << Math.min(last.count() - 1, MAX_DOUBLINGS);
          return new Attempt(last.index(), last.count(), now + delay);
        });
  }

  /** Forgets the followers' logs, which may have changed under another leader. */
  void leaderChanged() {
    attempts.clear();
    rejectHints.clear();
    sure.clear();
    receiveProgress.clear();
    transferStarts.clear();
  }

  /** Makes the next change wait for new responses. A follower may have been emptied meanwhile. */
  void membersChanged() {
    sure.clear();
  }

  /** See {@link DriverStatus#lags}. */
  Map<MemberId, Long> lags(RaftStatus status) {
    Map<MemberId, Long> lags = new HashMap<>();
    status
        .progress()
        .forEach(
            (id, progress) -> {
              // A new leader starts at match index 0, even for a member that has all entries.
              Long has =
                  progress.match() > 0 ? Long.valueOf(progress.match()) : rejectHints.get(id);
              if (has != null) {
                lags.put(MemberId.of(id), Math.max(0, status.commit() - has));
              }
            });
    return lags;
  }

  /**
   * Lowers an index so that a compaction spares the entries that the followers are to get next, and
   * the latest ones for a member that is briefly away.
   */
  long compactable(long index, long catchUpEntries, long maxSparedBytes) {
    boolean tooLarge = bytesBetween(index - catchUpEntries, index) > maxSparedBytes;
    long covered = index + 1 - config.storage().firstIndex();
    long compactable = Math.max(0, index - CatchUpEntries.count(catchUpEntries, covered, tooLarge));
    for (var follower : node.status().progress().entrySet()) {
      long has = position(follower.getKey(), follower.getValue());
      // One that needs compacted entries gets a snapshot in any case.
      if (has >= compactable || has < config.storage().firstIndex() - 1) {
        continue;
      }
      if (bytesBetween(has, index) <= maxSparedBytes) {
        compactable = has;
      } else {
        log.warn(
            "{}: member {} lags by more than {} bytes of entries, and will need a snapshot. If that"
                + " repeats, its link or its stages are too slow for the rate of proposals",
            MemberId.of(config.id()),
            MemberId.of(follower.getKey()),
            maxSparedBytes);
      }
    }
    return compactable;
  }

  private long bytesBetween(long after, long last) {
    return logSize.bytesAfter(Math.max(after, config.storage().firstIndex() - 1))
        - logSize.bytesAfter(last);
  }

  /** Returns the index after which a follower continues, or the max value if it is down. */
  private long position(long id, PeerProgress progress) {
    if (progress.state() == PeerProgress.State.SNAPSHOT) {
      return progress.pendingSnapshot();
    }
    if (!lastResponses.containsKey(id)) {
      return Long.MAX_VALUE;
    }
    // A follower that has just received a snapshot is probed after it, but has its former match.
    boolean compacted = progress.match() < config.storage().firstIndex() - 1;
    return compacted ? progress.next() - 1 : progress.match();
  }

  /** Returns whether this leader and the followers that respond and are sure form a quorum. */
  boolean haveSureQuorum() {
    LongPredicate counts =
        id -> id == config.id() || (lastResponses.containsKey(id) && sure.getOrDefault(id, false));
    JointConfig all = Configuration.of(node.status().members()).voters();
    return all.voteResult(id -> counts.test(id) ? Vote.GRANTED : Vote.MISSING) == VoteResult.WON;
  }

  /** Returns the voters that respond and may lead, the one with the longest log first. */
  List<MemberId> successors() {
    return node.status().members().getVotersList().stream()
        .filter(id -> lastResponses.containsKey(id) && sure.getOrDefault(id, true))
        .sorted(Comparator.comparing(node::match).thenComparing(lastResponses::get).reversed())
        .map(MemberId::of)
        .toList();
  }
}
