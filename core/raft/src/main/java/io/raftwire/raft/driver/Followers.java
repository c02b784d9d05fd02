// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import io.raftwire.MemberId;
import io.raftwire.raft.PeerProgress;
import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.RawNode;
import io.raftwire.raftpb.Message;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a leader decides from its followers' progress: snapshots, compaction and its successor. */
final class Followers {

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
  private long now;

  Followers(RawNode node, RaftConfig config, LogSize logSize) {
    this.node = node;
    this.config = config;
    this.logSize = logSize;
  }

  void tick() {
    now++;
    lastResponses.values().removeIf(tick -> now - tick > 2L * config.electionTicks());
  }

  void responded(Message response) {
    lastResponses.put(response.getFrom(), now);
    if (response.getReject() && response.getTerm() == node.status().term()) {
      rejectHints.put(response.getFrom(), response.getRejectHint());
    }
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
    return true;
  }

  /** Starts the delay before a follower's next snapshot, in case it does not install this one. */
  void snapshotEnded(long id) {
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

  /** Lowers an index so that a compaction spares the entries that the followers are to get next. */
  long compactable(long index, long maxSparedBytes) {
    long compactable = index;
    for (var follower : node.status().progress().entrySet()) {
      long has = position(follower.getKey(), follower.getValue());
      // One that needs compacted entries gets a snapshot in any case.
      if (has >= index || has < config.storage().firstIndex() - 1) {
        continue;
      }
      if (logSize.bytesAfter(has) - logSize.bytesAfter(index) <= maxSparedBytes) {
        compactable = Math.min(compactable, has);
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

  /** Returns the responding voter with the longest log, if there is one. */
  Optional<Long> successor() {
    return node.status().members().getVotersList().stream()
        .filter(lastResponses::containsKey)
        .max(Comparator.comparing(node::match).thenComparing(lastResponses::get));
  }
}
