// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft;

import io.raftwire.raft.internal.quorum.Changer.Change;
import io.raftwire.raft.internal.quorum.Configuration;
import io.raftwire.raft.internal.quorum.IdSet;
import io.raftwire.raft.internal.quorum.Vote;
import io.raftwire.raft.internal.quorum.VoteResult;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A leader's {@link Progress} of each member (etcd: {@code tracker.ProgressTracker}). */
final class ProgressMap {

  /** A callback for each peer. */
  interface PeerVisitor {
    void visit(long id, Progress peer);
  }

  private final RaftConfig config;
  private Configuration members;

  // progress[i] is that of ids.get(i).
  private IdSet ids;
  private Progress[] progress;

  /** Creates the initial progress of all members at the start of a term. */
  ProgressMap(RaftConfig config, Configuration members, long lastIndex) {
    this.config = config;
    this.members = members;
    this.ids = members.all();
    this.progress = new Progress[ids.size()];
    for (int i = 0; i < progress.length; i++) {
      progress[i] = create(lastIndex + 1, ids.get(i));
    }
  }

  /** Applies a configuration change. */
  void follow(Change change, long lastIndex) {
    members = change.next();
    IdSet newIds = members.all();
    Progress[] newProgress = new Progress[newIds.size()];
    for (int i = 0; i < newProgress.length; i++) {
      long id = newIds.get(i);
      Progress known = change.joined().contains(id) ? null : get(id);
      if (known == null) {
        known = create(Unsigned.max(lastIndex, 1), id);
        // A new member has had no chance to respond, so check-quorum must not count it as down.
        known.setRecentActive(true);
      }
      known.setLearner(members.learners().contains(id));
      newProgress[i] = known;
    }
    ids = newIds;
    progress = newProgress;
  }

  private Progress create(long next, long id) {
    return new Progress(
        next,
        members.learners().contains(id),
        new Inflights(config.maxInflightMessages(), config.maxInflightBytes()));
  }

  @Nullable Progress get(long id) {
    int position = ids.indexOf(id);
    return position < 0 ? null : progress[position];
  }

  /** Visits all members but this one, in the order of their ids. */
  void forEachPeer(PeerVisitor visitor) {
    for (int i = 0; i < progress.length; i++) {
      if (ids.get(i) != config.id()) {
        visitor.visit(ids.get(i), progress[i]);
      }
    }
  }

  /** Returns the highest index replicated on a quorum (Raft paper, section 5.3). */
  long committed() {
    return members.voters().committedIndex(this::match);
  }

  private long match(long id) {
    Progress known = get(id);
    return known == null ? 0 : known.match();
  }

  /** Returns the highest index that all active members have. */
  long minActiveMatch() {
    long min = -1L;
    for (Progress member : progress) {
      // The activity alone is not enough, because it is reset once per election timeout.
      if (member.isRecentActive() || member.state() == PeerProgress.State.REPLICATE) {
        min = Unsigned.min(min, member.match());
      }
    }
    return min;
  }

  /** Returns whether a quorum has responded since the last {@link #forgetActivity}. */
  boolean isQuorumActive() {
    return members.voters().voteResult(this::activity) == VoteResult.WON;
  }

  private Vote activity(long id) {
    Progress known = get(id);
    return known != null && known.isRecentActive() ? Vote.GRANTED : Vote.REJECTED;
  }

  void forgetActivity() {
    for (int i = 0; i < progress.length; i++) {
      progress[i].setRecentActive(ids.get(i) == config.id());
    }
  }

  SortedMap<Long, PeerProgress> view() {
    TreeMap<Long, PeerProgress> view = new TreeMap<>(Long::compareUnsigned);
    for (int i = 0; i < progress.length; i++) {
      view.put(ids.get(i), progress[i].view());
    }
    return Collections.unmodifiableSortedMap(view);
  }
}
