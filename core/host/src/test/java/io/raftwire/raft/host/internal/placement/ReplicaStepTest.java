// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The steps of host 1. A member is a letter for its incarnation and the digit of its host, so "b1"
 * succeeds "a1". The catalog's record has its cluster, the cluster that a force has ended, and its
 * voting, joining ({@code +}) and leaving ({@code -}) members. A stored replica has its cluster,
 * its member and its origin.
 */
class ReplicaStepTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          an unknown group             |              |                 |    | false | NONE
          a group elsewhere            | 7 0 a2 a3    |                 |    | false | NONE
          a founder                    | 7 0 a1 a2    |                 |    | false | CREATE
          a founder that is leaving    | 7 0 a2 -a1   |                 |    | false | CREATE
          a new member                 | 7 0 a2 +b1   |                 | a1 | false | CREATE
          a member that was removed    | 7 0 a2 -b1   |                 | b1 | false | NONE
          an earlier member            | 7 0 a1 a2    |                 | b1 | false | NONE
          a voter                      | 7 0 a1 a2    | 7 a1 REGISTERED |    | false | NONE
          a voter that is leaving      | 7 0 a2 -a1   | 7 a1 REGISTERED |    | false | NONE
          the catalog lags             |              | 7 a1 REGISTERED |    | false | NONE
          a member that has left       | 7 0 a2       | 7 a1 REGISTERED |    | false | REMOVE
          a member with a successor    | 7 0 a2 +b1   | 7 a1 REGISTERED |    | false | REMOVE
          a deleted group              | 0 0          | 7 a1 REGISTERED |    | false | REMOVE
          left after an earlier force  | 8 7 a2       | 8 a1 REGISTERED |    | false | REMOVE
          a force keeps it             | 8 7 a1       | 7 a1 REGISTERED |    | false | FORCE
          a force keeps another        | 8 7 a2       | 7 a1 REGISTERED |    | false | SET_ASIDE
          two forces have passed       | 9 8 a1       | 7 a1 REGISTERED |    | false | SET_ASIDE
          forced here                  | 7 0 a1 a2    | 8 a1 FORCED     |    | false | ADOPT
          forced here, and accepted    | 8 7 a1       | 8 a1 FORCED     |    | false | REGISTER
          forced here, and preceded    | 9 7 a2       | 8 a1 FORCED     |    | true  | SET_ASIDE
          forced here, and refused     | 9 8 a1       | 8 a1 FORCED     |    | true  | SET_ASIDE
          restored                     |              | 8 a1 RESTORED   |    | false | ADOPT
          restored, and accepted       | 8 0 a1       | 8 a1 RESTORED   |    | true  | REGISTER
          restored, created elsewhere  | 7 0 a2       | 8 a1 RESTORED   |    | true  | SET_ASIDE
          restored, created here       | 7 0 a1 a2    | 8 a1 RESTORED   |    | true  | CREATE
          restored, another id is here | 7 0 a2 +b1   | 8 a1 RESTORED   |    | true  | SET_ASIDE
          restored, and deleted        | 0 0          | 8 a1 RESTORED   |    | true  | SET_ASIDE
          """)
  void theNextStep(
      String name,
      @Nullable String wanted,
      @Nullable String stored,
      @Nullable String tombstone,
      boolean asked,
      ReplicaStep expected) {
    assertThat(
            ReplicaStep.of(
                MemberId.of(1),
                wanted == null ? null : group(wanted.split(" ", 0)),
                stored == null ? null : replica(stored.split(" ", 0)),
                tombstone == null ? null : MemberId.of(member(tombstone)),
                asked))
        .isEqualTo(expected);
  }

  private static GroupRecord group(String[] words) {
    GroupRecord.Builder group =
        GroupRecord.newBuilder()
            .setClusterId(Long.parseLong(words[0]))
            .setReplaces(Long.parseLong(words[1]));
    for (int i = 2; i < words.length; i++) {
      switch (words[i].charAt(0)) {
        case '+' -> group.addJoining(member(words[i].substring(1)));
        case '-' -> group.addLeaving(member(words[i].substring(1)));
        default -> group.addVoters(member(words[i]));
      }
    }
    return group.build();
  }

  private static ReplicaStep.Stored replica(String[] words) {
    return new ReplicaStep.Stored(
        Long.parseLong(words[0]),
        MemberId.of(member(words[1])),
        ReplicaStep.Origin.valueOf(words[2]));
  }

  private static long member(String text) {
    return (long) (text.charAt(0) - 'a') << 48 | (text.charAt(1) - '0');
  }
}
