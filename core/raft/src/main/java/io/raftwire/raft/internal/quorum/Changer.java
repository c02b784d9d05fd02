// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import io.raftwire.raft.internal.quorum.ConfChangeException.Reason;
import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeTransition;
import io.raftwire.raftpb.ConfChangeV2;
import java.util.List;

/**
 * Computes configuration changes, either one voter at a time or by joint consensus (Raft thesis,
 * sections 4.1 and 4.3; etcd: {@code confchange.Changer}).
 */
public final class Changer {

  /**
   * The result of a valid configuration change.
   *
   * @param next the new configuration
   * @param joined the members that were added, or removed and added again; the leader resets their
   *     progress
   */
  public record Change(Configuration next, IdSet joined) {}

  private final Configuration before;
  private IdSet incoming;
  private IdSet outgoing;
  private IdSet learners;
  private IdSet learnersNext;
  private IdSet joined = IdSet.EMPTY;

  private Changer(Configuration before) {
    this.before = before;
    this.incoming = before.voters().incoming();
    this.outgoing = before.voters().outgoing();
    this.learners = before.learners();
    this.learnersNext = before.learnersNext();
  }

  /**
   * Applies the change of a log entry. An empty change leaves the joint configuration; one that
   * requests a joint transition or contains several changes enters it; any other is a simple
   * change.
   *
   * @throws ConfChangeException if the membership does not allow it
   */
  public static Change apply(Configuration members, ConfChangeV2 change) {
    boolean auto = change.getTransition() == ConfChangeTransition.ConfChangeTransitionAuto;
    if (auto && change.getChangesCount() == 0) {
      return leaveJoint(members);
    }
    if (auto && change.getChangesCount() == 1) {
      return simple(members, change.getChangesList());
    }
    boolean autoLeave =
        change.getTransition() != ConfChangeTransition.ConfChangeTransitionJointExplicit;
    return enterJoint(members, autoLeave, change.getChangesList());
  }

  /** Changes at most one voter, and any number of learners. */
  public static Change simple(Configuration members, List<ConfChangeSingle> changes) {
    if (members.isJoint()) {
      throw new ConfChangeException(Reason.SIMPLE_WHILE_JOINT, members);
    }
    Changer changer = new Changer(members);
    changer.applyAll(changes);
    if (changer.incoming.difference(members.voters().incoming()) > 1) {
      throw new ConfChangeException(Reason.NEEDS_JOINT, members);
    }
    return changer.result(false);
  }

  /** Enters a joint configuration: the current voters become the outgoing half. */
  public static Change enterJoint(
      Configuration members, boolean autoLeave, List<ConfChangeSingle> changes) {
    if (members.isJoint()) {
      throw new ConfChangeException(Reason.ALREADY_JOINT, members);
    }
    if (members.voters().incoming().isEmpty()) {
      throw new ConfChangeException(Reason.NO_VOTERS_YET, members);
    }
    Changer changer = new Changer(members);
    changer.outgoing = changer.incoming;
    changer.applyAll(changes);
    return changer.result(autoLeave);
  }

  /** Leaves the joint configuration by dropping the outgoing half. */
  public static Change leaveJoint(Configuration members) {
    if (!members.isJoint()) {
      throw new ConfChangeException(Reason.NOT_JOINT, members);
    }
    Changer changer = new Changer(members);
    changer.learners = changer.learners.union(changer.learnersNext);
    changer.learnersNext = IdSet.EMPTY;
    changer.outgoing = IdSet.EMPTY;
    return changer.result(false);
  }

  private Change result(boolean autoLeave) {
    return new Change(
        new Configuration(new JointConfig(incoming, outgoing), learners, learnersNext, autoLeave),
        joined);
  }

  private void applyAll(List<ConfChangeSingle> changes) {
    for (ConfChangeSingle change : changes) {
      long id = change.getNodeId();
      // An application that refuses a committed change sets its id to 0.
      if (id != 0) {
        switch (change.getType()) {
          case ConfChangeAddNode -> makeVoter(id);
          case ConfChangeAddLearnerNode -> makeLearner(id);
          case ConfChangeRemoveNode -> remove(id);
          case ConfChangeUpdateNode -> {}
        }
      }
    }
    if (incoming.isEmpty()) {
      throw new ConfChangeException(Reason.NO_VOTERS_LEFT, before);
    }
  }

  private void makeVoter(long id) {
    noteIfNew(id);
    incoming = incoming.with(id);
    learners = learners.without(id);
    learnersNext = learnersNext.without(id);
  }

  private void makeLearner(long id) {
    noteIfNew(id);
    incoming = incoming.without(id);
    // A voter of the outgoing half cannot be a learner at the same time.
    if (outgoing.contains(id)) {
      learnersNext = learnersNext.with(id);
    } else {
      learners = learners.with(id);
    }
  }

  private void remove(long id) {
    incoming = incoming.without(id);
    learners = learners.without(id);
    learnersNext = learnersNext.without(id);
  }

  private void noteIfNew(long id) {
    if (!incoming.contains(id) && !outgoing.contains(id) && !learners.contains(id)) {
      joined = joined.with(id);
    }
  }
}
