// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.raftpb.ConfChangeSingle;
import io.raftwire.raftpb.ConfChangeType;
import io.raftwire.raftpb.ConfState;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChangerTest {

  private final long seed = Long.getLong("raft.seed", new Random().nextInt());
  private final Random random = new Random(seed);

  private static ConfChangeSingle change(ConfChangeType type, long id) {
    return ConfChangeSingle.newBuilder().setType(type).setNodeId(id).build();
  }

  private List<ConfChangeSingle> changes() {
    List<ConfChangeSingle> changes = new ArrayList<>();
    for (int i = random.nextInt(5); i >= 0; i--) {
      changes.add(change(ConfChangeType.forNumber(random.nextInt(4)), 1 + random.nextInt(6)));
    }
    return changes;
  }

  private static Configuration oneByOne(Configuration start, List<ConfChangeSingle> changes) {
    Configuration members = start;
    for (ConfChangeSingle each : changes) {
      members = Changer.simple(members, List.of(each)).next();
    }
    return members;
  }

  @Test
  void jointChangeIsEquivalentToSimpleChanges() {
    int compared = 0;
    for (int round = 0; round < 3_000; round++) {
      Configuration members =
          oneByOne(Configuration.EMPTY, List.of(change(ConfChangeType.ConfChangeAddNode, 1)));
      for (int step = 0; step < 3; step++) {
        List<ConfChangeSingle> changes = changes();
        Configuration direct;
        try {
          direct = oneByOne(members, changes);
        } catch (ConfChangeException e) {
          // There was a moment without voters.
          continue;
        }
        Configuration joint = Changer.enterJoint(members, random.nextBoolean(), changes).next();
        members = Changer.leaveJoint(joint).next();
        assertThat(members).as("raft.seed=%d: %s", seed, changes).isEqualTo(direct);
        // The configuration survives a round trip through ConfState.
        assertThat(Configuration.of(joint.toConfState())).isEqualTo(joint);
        assertThat(Configuration.of(members.toConfState())).isEqualTo(members);
        compared++;
      }
    }
    assertThat(compared).isGreaterThan(3_000);
  }

  @Test
  void aLearnerThatIsRemovedAndAddedInOneChangeJoinsAnew() {
    ConfState members = ConfState.newBuilder().addVoters(1).addLearners(2).build();
    List<ConfChangeSingle> changes =
        List.of(
            change(ConfChangeType.ConfChangeRemoveNode, 2),
            change(ConfChangeType.ConfChangeAddNode, 2));

    assertThat(Changer.enterJoint(Configuration.of(members), true, changes).joined())
        .isEqualTo(IdSet.of(2))
        .isNotEqualTo(IdSet.of(1));
  }

  @Test
  void impossibleMembershipsAreRefused() {
    ConfState.Builder voterAndLearner = ConfState.newBuilder().addVoters(1).addLearners(1);
    ConfState.Builder learnersOnly = ConfState.newBuilder().addLearners(1);
    ConfState.Builder stagedForNothing = ConfState.newBuilder().addVoters(1).addLearnersNext(2);

    for (ConfState.Builder state : List.of(voterAndLearner, learnersOnly, stagedForNothing)) {
      assertThatThrownBy(() -> Configuration.of(state.build()))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("impossible");
    }
  }
}
