// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.host.internal.placement.HostReadiness.Phase;
import io.raftwire.raft.host.internal.placement.HostReadiness.Place;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pure functions of both signals. In a list of hosts, each digit is one id. */
class HostReadinessTest {

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # replicas, voters, joining, leaving, running, health
          3, 123,   '', '', 123,   HEALTHY
          3, 123,   '', '', 12,    AT_RISK
          3, 123,   '', '', 145,   STOPPED
          3, 123,   '', '', '',    STOPPED
          1, 1,     '', '', 1,     AT_RISK
          3, 12,    '', '', 12,    AT_RISK
          3, 12,    3,  '', 123,   AT_RISK
          3, 12,    3,  '', 13,    STOPPED
          3, 12,    4,  3,  1234,  HEALTHY
          3, 12,    4,  3,  124,   AT_RISK
          3, 12,    5,  34, 125,   AT_RISK
          3, 12,    5,  34, 15,    STOPPED
          3, 1,     '', 23, 1,     STOPPED
          4, 1234,  '', '', 123,   AT_RISK
          4, 1234,  '', '', 12,    STOPPED
          5, 12345, '', '', 1234,  LACKS_REPLICA
          5, 1234,  '', '', 12345, LACKS_REPLICA
          5, 1234,  5,  '', 12345, LACKS_REPLICA
          5, 12345, '', '', 123,   AT_RISK
          """)
  void aGroupHasOneHealth(
      int replicas,
      String voters,
      String joining,
      String leaving,
      String running,
      GroupHealth health) {
    GroupRecord group = group(voters, joining, leaving).setReplicas(replicas).build();

    assertThat(GroupRecords.health(group, host -> ids(running).contains(host.value())))
        .isEqualTo(health);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # voters, joining, leaving, successors, health, whether host 3's replica is ready, place
          123, '', '', '', HEALTHY, true,  TAKEN
          123, '', '', '', HEALTHY, false, AWAITED
          123, '', '', '', AT_RISK, false, AWAITED
          123, '', '', '', STOPPED, false, EXCUSED
          12,  3,  '', '', AT_RISK, true,  AWAITED
          12,  3,  '', '', STOPPED, false, DEFERRED
          12,  4,  3,  '', HEALTHY, true,  TAKEN
          12,  4,  3,  '', HEALTHY, false, AWAITED
          12,  4,  3,  '', STOPPED, false, DEFERRED
          12,  4,  '', 3,  AT_RISK, false, AWAITED
          12,  4,  '', 3,  STOPPED, false, DEFERRED
          124, '', '', '', HEALTHY, false, TAKEN
          '',  '', '', '', STOPPED, false, TAKEN
          """)
  void aPlaceHoldsAHostBackWhileItsGroupRunsWithoutIt(
      String voters,
      String joining,
      String leaving,
      String successors,
      GroupHealth health,
      boolean ready,
      Place place) {
    GroupRecord group = group(voters, joining, leaving).addAllSuccessors(ids(successors)).build();

    assertThat(HostReadiness.place(group, health, MemberId.of(3), ready)).isEqualTo(place);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # phase, short of space, hung, awaited group, catalog, serves, condition
          STARTING,    false, false,  , READY,     true,  starting
          CATCHING_UP, false, false,  , NO_LEADER, true,  catalog: no leader
          CATCHING_UP, false, false,  , READY,     true,  catalog: catching up
          RESTORING,   false, false,  , READY,     true,  restoring a backup
          RUNNING,     false, false, 7, READY,     true,  the replica of group 7 is missing or not ready
          RUNNING,     false, false,  , READY,     true,  ready
          RUNNING,     false, false,  , NO_LEADER, true,  ready
          RUNNING,     false, false,  , NO_LEADER, false, catalog: no leader
          RUNNING,     true,  false,  , READY,     true,  short of disk space
          RUNNING,     false, true,   , READY,     true,  the write-ahead log hangs
          STOPPING,    true,  false,  , READY,     true,  stopping
          """)
  void aHostIsReadyOrNamesTheReason(
      Phase phase,
      boolean shortOfSpace,
      boolean hung,
      @Nullable Long awaited,
      Condition catalog,
      boolean serves,
      String condition) {
    HostReadiness facts =
        new HostReadiness(
            phase, false, shortOfSpace, hung, Optional.ofNullable(awaited), catalog, serves);

    assertThat(facts.condition()).isEqualTo(condition);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # group 1, group 2, reaches most hosts, still awaited, holds the host back
          TAKEN,    TAKEN,   false, '',
          TAKEN,    AWAITED, true,  2,  2
          EXCUSED,  TAKEN,   true,  '',
          EXCUSED,  TAKEN,   false, 1,  1
          EXCUSED,  AWAITED, true,  12, 1
          DEFERRED, EXCUSED, true,  1,
          DEFERRED, AWAITED, true,  12, 2
          """)
  void aHostAwaitsItsPlacesUntilTheyAreTakenOrExcused(
      Place first, Place second, boolean reaches, String remaining, @Nullable Long blocking) {
    Set<Long> awaited = new TreeSet<>(ids("12"));
    LongFunction<Place> places = group -> group == 1 ? first : second;

    HostReadiness.release(awaited, places, () -> reaches);

    assertThat(awaited).containsExactlyElementsOf(ids(remaining));
    assertThat(HostReadiness.firstAwaited(awaited, places))
        .isEqualTo(Optional.ofNullable(blocking));
  }

  private static GroupRecord.Builder group(String voters, String joining, String leaving) {
    return GroupRecord.newBuilder()
        .addAllVoters(ids(voters))
        .addAllJoining(ids(joining).stream().map(host -> 1L << 48 | host).toList())
        .addAllLeaving(ids(leaving));
  }

  private static List<Long> ids(String digits) {
    return digits.chars().mapToObj(digit -> (long) digit - '0').toList();
  }
}
