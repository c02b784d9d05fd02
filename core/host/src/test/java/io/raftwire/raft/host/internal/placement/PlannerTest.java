// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.host.internal.placement.HostFacts.State;
import io.raftwire.raft.node.internal.proto.GroupRecord;
import io.raftwire.raft.node.internal.proto.HostRemoval;
import io.raftwire.raft.node.internal.runtime.ReplicaSize;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The planner's decisions. In the tables, a host is a digit, followed by its zone ({@code a} to
 * {@code d}) and its facts: {@code ?} down, {@code !} dead, {@code $} short of space, {@code #} has
 * stopped group 0, {@code <} being removed, {@code <<} also with fewer replicas, and {@code <5}
 * with the successor 5. A group is the digits of its voters, then those of joining ({@code +}) and
 * leaving ({@code -}) members; {@code p} pins it, and {@code /2} is its number of replicas unless
 * that is 3. A move {@code 0:1>4} starts now, unless it is running ({@code *}) or not ({@code
 * ...}).
 *
 * <p>A host may also be suspect ({@code ~}), have an old version ({@code v}), or have only 45 bytes
 * to spare ({@code %}). A group has 10 bytes, 50 with {@code L}, or an unknown size with {@code u}.
 * A host with {@code &} waits to restore a group. The digits after {@code s} have stalled, and
 * those after {@code x} were joining and now leave. With {@code D}, a group also has a store. A
 * host with {@code ^} has reported a cut link to host 1, and one with {@code _} a stall of group 0.
 * With {@code W}, a group has lost a voter with its host's directory.
 */
class PlannerTest {

  @ParameterizedTest(name = "{0}; {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3 4             | 123            |
          1 2 3? 4            | 123            |
          1 2 3! 4            | 123            | 0:3>4 REPAIR
          1 2 3! 4            | 123p           | 0:3>4 REPAIR
          1a 2b 3c! 4a 5c     | 123            | 0:3>5 REPAIR
          1a 2b 3c! 4a        | 123            | 0:3>4 REPAIR
          1 2 3! 4 5          | 123 124        | 0:3>5 REPAIR
          1 2 3!              | 123            | 0:3>... REPAIR (no live host)
          1 2 3! 4$ 5? 6<     | 123            | 0:3>... REPAIR (no live host)
          1 2? 3! 4           | 123            | 0:3>... REPAIR (the group has)
          1 2# 3! 4           | 123            | 0:3>... REPAIR (the group has)
          1 2$ 3! 4           | 123            | 0:3>4 REPAIR
          1 2 3               | 1              | 0:>2 REPAIR
          1 2 3               | 1+2            | 0:>2* REPAIR, 0:>3 REPAIR
          1 2                 | 12             | 0:>... REPAIR (no live host)
          1 2 3 4             | 12+4-3         | 0:3>4* BALANCE
          1 2 3 4             | 12+4-3p        | 0:3>4* REQUEST
          1 2 3 4?            | 12+4-3         | 0:3>4* BALANCE (host 4 is)
          1 2 3 4$            | 12+4-3         | 0:3>4* BALANCE (host 4 is), 0:4>3 BALANCE
          1 2 3 4#            | 12+4-3         | 0:3>4* BALANCE (the new replica)
          1? 2 3? 4           | 12+4-3         | 0:3>4* BALANCE (the group has)
          1 2 3 4!            | 12+4-3         | 0:3>4* BALANCE (host 4 is), 0:4>3 REPAIR
          1! 2 3 4 5          | 12+4-3         | 0:3>4* BALANCE
          1 2 3! 4$ 5         | 12+4-3         | 0:3>4* REPAIR (host 4 is), 0:4>5 REPAIR
          1! 2 3 4$           | 12+4-3         | 0:3>4* BALANCE (host 4 is), 0:4>3 REPAIR
          1! 2$ 3 4 5         | 12+4-3         | 0:3>4* BALANCE
          1 2 3! 4# 5         | 12+4-3         | 0:3>4* REPAIR (the new replica), 0:4>5 REPAIR
          1! 2 3 4#           | 12+4-3         | 0:3>4* BALANCE (the new replica), 0:4>3 REPAIR
          1 2 3! 4# 5#        | 12+5-3x4       | 0:3>5* REPAIR (the new replica), 0:4>* BALANCE, 0:5>... REPAIR (no live host)
          1 2 3# 4<           | 12+4-3         | 0:3>4* BALANCE, 0:4>3 REMOVAL
          1 2 3! 4! 5         | 12+5-3x4       | 0:3>5* REPAIR, 0:4>* REPAIR
          1 2 3! 4! 5! 6      | 12+5-3x4       | 0:3>5* REPAIR (host 5 is), 0:4>* REPAIR, 0:5>6 REPAIR
          1 2 3< 4            | 123            | 0:3>4 REMOVAL
          1 2 3< 4            | 123p           | 0:3>4 REMOVAL
          1 2! 3< 4           | 123            | 0:2>4 REPAIR
          1 2 3<5 4 5         | 123            | 0:3>5 REMOVAL
          1 2 3<2 4 5         | 123            | 0:3>4 REMOVAL
          1 2 3<5 4 5?        | 123            | 0:3>5... REMOVAL (host 5 is)
          1 2 3<5 4 5!        | 123            | 0:3>4 REMOVAL
          1? 2? 3<5 4 5       | 123            | 0:3>5... REMOVAL (the group has)
          1 2 3<              | 123            | 0:3>... REMOVAL (no live host)
          1 2 3<<             | 123            | 0:3> REMOVAL
          1 2 3<< 4           | 123            | 0:3>4 REMOVAL
          1 2 3<< 4?          | 123            | 0:3>... REMOVAL (no live host)
          1 2<<               | 12             | 0:>... REPAIR (no live host), 0:2> REMOVAL
          1 2 3 4! 5!<<       | 12345/5        | 0:4>... REPAIR (no live host), 0:5> REPAIR
          1 2 3 4! 5<<        | 12345/5        | 0:4>... REPAIR (no live host), 0:5> REMOVAL
          1<< 2!              | 1/1            | 0:1>... REMOVAL (no live host)
          1a 2a 3b 4c         | 123            | 0:1>4 BALANCE
          1a 2a 3b 4c         | 123 2/1p       | 0:2>4 BALANCE
          1a 2a 3b 4b         | 123            |
          1a 2a 3a 4b         | 123            | 0:1>4 BALANCE
          1a 2a 3b 4c         | 123p           |
          1a 2a 3b? 4c        | 123            |
          1a 2a 3b 4c$        | 123            |
          1 2 3 4             | 123 123        | 0:1>4 BALANCE
          1 2 3 4             | 123p 123       | 1:1>4 BALANCE
          1 2 3# 4            | 123 123        | 1:1>4 BALANCE
          1 2 3? 4            | 123 123        |
          1 2 3 4$            | 123 123        |
          1 2 3 4             | 23+4-1 123     | 0:1>4* BALANCE
          1a 2b 3c 4b         | 123 123        | 0:2>4 BALANCE
          1a 2b 3c 4c         | 123 124 123    |
          1 2 3! 4~           | 123            | 0:3>... REPAIR (no live host)
          1 2 3! 4~ 5         | 123 125        | 0:3>5 REPAIR
          1 2 3 4~            | 123 123        |
          1 2 3~ 4            | 123            |
          1 2 3 4~            | 12+4-3         | 0:3>4* BALANCE
          1 2 3<4 4~          | 123            | 0:3>4... REMOVAL (host 4 has)
          1 2 3 4v            | 123 123        |
          1v 2 3 4v           | 123 123        | 0:1>4 BALANCE
          1 2 3! 4v           | 123            | 0:3>... REPAIR (no live host)
          1 2 3! 4% 5         | 123L 125p      | 0:3>5 REPAIR
          1 2 3! 4%           | 123 123 123    | 0:3>4 REPAIR, 1:3>4 REPAIR, 2:3>... REPAIR (no live host)
          1 2 3 4%            | 123L 123L      |
          1 2 3 4%            | 123L 123       | 1:1>4 BALANCE
          1 2 3 4% 5          | 12+4-3L        | 0:3>4* BALANCE (host 4 has), 0:4>3 BALANCE
          1 2 3% 4%           | 12+4-3L        | 0:3>4* BALANCE (host 4 has), 0:4>3 BALANCE
          1 2 3 4% 5          | 12+4-3Lp       | 0:3>4* REQUEST (host 4 has)
          1a 2b 3c$ 4c        | 123 124 124 123L | 3:3>4 BALANCE
          1a 2b 3c$ 4c        | 123u 124       |
          1a 2b 3c$ 4c        | 123 12+4-3     | 1:3>4* BALANCE
          1a 2b 3c$ 4a        | 123            |
          1a 2b 3c$ 4c_       | 12+4-3 123     | 0:3>4* BALANCE (the new replica)
          1a? 2b 3c$ 4c       | 123            | 0:3>4 BALANCE
          1a? 2b? 3c$ 4c      | 123            |
          1a? 2b 3c$ 4c       | 123p           |
          1a? 2b 3c$ 4c 5a    | 12+4-3 523     | 0:3>4* BALANCE, 1:3>4 BALANCE
          1a? 2b 3c$ 4c 5a    | 12+4-3 123     | 0:3>4* BALANCE
          1a 2b 3c& 4c        | 123 124        | 0:3>4 BALANCE
          1 2 3! 4&           | 123            | 0:3>... REPAIR (no live host)
          1 2 3! 4            | 123u           | 0:3>4... REPAIR (the leader of)
          1 2 3 4             | 123u 123u      |
          1 2 3 4 5           | 12+4-3s4       | 0:3>4* BALANCE (no progress: it)
          1 2 3! 4 5          | 12+4-3s4       | 0:3>4* REPAIR (no progress: it), 0:4>5 REPAIR
          1 2 3! 4? 5         | 12+4-3s4       | 0:3>4* REPAIR (host 4 is), 0:4>5 REPAIR
          1 2 3! 4? 5         | 12+4-3         | 0:3>4* REPAIR (host 4 is)
          1 2 3! 4 5          | 12+5-3x4s45    | 0:3>5* REPAIR (no progress: it), 0:4>* BALANCE, 0:5>... REPAIR (no live host)
          1 2 3! 4 5!         | 12+5-3x4s4     | 0:3>5* REPAIR (host 5 is), 0:4>* BALANCE, 0:5>4 REPAIR
          1 2 3! 4 5$         | 12+5-3x4s4     | 0:3>5* REPAIR (host 5 is), 0:4>* BALANCE, 0:5>4 REPAIR
          1 2 3 4             | 12+3s3         | 0:>3* REPAIR (no progress: it), 0:3>4 REPAIR
          1 2 3 4             | 12+3s3p        | 0:>3* REPAIR (no progress: it)
          1 2 3 4             | 12+3s3pW       | 0:>3* REPAIR (no progress: it), 0:3>4 REPAIR
          1 2 3$ 4            | 12+3pW         | 0:>3* REPAIR (host 3 is), 0:3>4 REPAIR
          1 2 3 4             | 12+3pW         | 0:>3* REPAIR
          1 2 3$ 4 5          | 12+4x3s4       | 0:3>4* BALANCE (no progress: it), 0:4>5 REPAIR
          1 2 3$ 4# 5         | 12+4x3         | 0:3>4* BALANCE (the new replica), 0:4>5 REPAIR
          1 2 3< 4 5          | 12+4-3s4       | 0:3>4* REMOVAL (no progress: it), 0:4>5 REMOVAL
          1 2 3<4 4 5         | 12+4-3s4       | 0:3>4* REMOVAL (no progress: it)
          1 2 3$ 4 5          | 12+4-3s4       | 0:3>4* BALANCE (no progress: it), 0:4>5 BALANCE
          1 2 3 4 5 6<        | 12+4-3s4 126 135p 235p | 0:3>4* BALANCE (no progress: it), 1:6>3 REMOVAL
          1 2 3? 4 5!         | 12+4-3s4 125   | 0:3>4* BALANCE (no progress: it), 1:5>4 REPAIR
          1 2 3 4^            | 123 123        |
          1 2 3! 4^ 5         | 123 125p       | 0:3>5 REPAIR
          1 2 3! 4^           | 123            | 0:3>4 REPAIR
          1 2 3< 4^           | 123            | 0:3>... REMOVAL (no live host)
          1< 2 3 4^           | 123            | 0:1>4 REMOVAL
          1 2 3<4 4^          | 123            | 0:3>4 REMOVAL
          1 2 3 4 5<          | 12+4-3s4 1235/4 | 0:3>4* BALANCE (no progress: it), 1:5>4 REMOVAL
          1a 2b 3c< 4a 5c~    | 123            | 0:3>... REMOVAL (no live host)
          1a 2b 3c< 4a 5c!    | 123            | 0:3>4 REMOVAL
          1a 2b 3c$ 4c% 5a    | 12+4-3L        | 0:3>4* BALANCE (host 4 has), 0:4>3 BALANCE
          1a 2b 3c~ 4c! 5a    | 12+4-3         | 0:3>4* BALANCE (host 4 is), 0:4>3 REPAIR
          1 2 3! 4% 5%        | 12+5-3x4L      | 0:3>5* REPAIR (host 5 has), 0:4>* BALANCE, 0:5>... REPAIR (no live host)
          1 2 3! 4%           | 123D 123D      | 0:3>4 REPAIR, 1:3>... REPAIR (no live host)
          """)
  void aPlan(String hosts, String groups, @Nullable String expected) {
    assertThat(describe(plan(groups(groups), hosts(hosts), true)))
        .isEqualTo(expected == null ? "" : expected);
  }

  @Test
  void withoutBalancingReplicasStillLeaveCrowdedZones() {
    assertThat(describe(plan(groups("123 123"), hosts("1 2 3 4"), false))).isEmpty();
    assertThat(describe(plan(groups("123"), hosts("1a 2a 3b 4c"), false)))
        .isEqualTo("0:1>4 BALANCE");
  }

  @ParameterizedTest(name = "{0}; {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3 4          | 123    | 4   | 100
          1 2 3< 4         | 123    | 4   | 100
          1 2 3! 4         | 123    | 32  | 100
          1 2 3 4 5 6      | 123    | 12  | 100
          1 2 3!           | 123    | 0   | 100
          1 2 3<<          | 123    | 500 | 0
          """)
  void fewMovesStartAtATime(String hosts, String group, int starting, int others) {
    Planner.Plan plan = plan(groups((group + " ").repeat(500)), hosts(hosts), true);

    assertThat(plan.starts()).hasSize(starting);
    assertThat(plan.moves()).hasSize(starting + others);
  }

  @Test
  void aRunningMoveTakesATurnUnlessItsGroupHasStopped() {
    List<GroupRecord> groups = groups("12+4-3 ".repeat(3) + "56+4-3 ".repeat(3) + "123 ".repeat(9));

    assertThat(plan(groups, hosts("1 2 3< 4 5? 6?"), false).starts()).hasSize(1);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3 4 5         | 543
          1a 2b 3c 4c 5c    | 521
          1a 2a 3b 4b       | 423
          1 2 3$ 4? 5< 6!   | 21
          1 2 3 4~ 5~       | 321
          1 2 3~ 4?         | 213
          1 2 3 4 5v        | 432
          1v 2v 3v 4 5      | 543
          1v 2v 3 4 5?      | 432
          1a~ 2a~ 3b~ 4c~   | 432
          """)
  void aNewGroupGoesToDifferentZonesAndThenToTheEmptiestHosts(String hosts, String expected) {
    assertThat(Planner.place(3, hosts(hosts), id -> 9 - (int) id.value()).hosts())
        .isEqualTo(ids(expected).toList());
  }

  @Test
  void aNewGroupDoesNotBeginWithAHostThatMostOthersCannotReach() {
    assertThat(Planner.place(3, hosts("1a 2a 3b^ 4b^ 5c^ 6c^"), id -> (int) id.value()).hosts())
        .isEqualTo(ids("235").toList());
  }

  // The caller has chosen hosts that this host's catalog does not list.
  @Test
  void noHostIsChosenFromNone() {
    assertThat(Planner.place(0, List.of(), id -> 0).hosts()).isEmpty();
  }

  @ParameterizedTest(name = "{0}; {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2                        | 1        | 12
          1 2 3 4 5 6                | 123456   | 123456
          1 2 3 4 5 6 7 8            | 12345678 | 1234567
          1 2 3 4 5 6 7 8            | 2345678  | 2345678
          1a 2a 3a 4b 5c             | 12345    | 145
          1a 2a 3a 4b 5c             | 345      | 345
          1a 2a 3a 4b 5b 6c          | 123456   | 12456
          1a 2a 3a 4b 5b 6b 7c 8c 9c | 147      | 1234578
          1a 2a 3a 4b                | 1234     | 1234
          1a? 2a 3a 4b 5c            | 145      | 145
          1a! 2a 3a 4b 5c            | 145      | 245
          1a< 2a 3a 4b 5c            | 145      | 245
          1 2 3!                     | 123      | 123
          1 2 3 4!                   | 1234     | 123
          1a 2a 3b 4b 5c 6c~         | 12345    | 12345
          1a 2a 3b 4b 5c 6c~         | 123456   | 123456
          1 2 3~                     | 12       | 123
          """)
  void theCatalogKeepsAQuorumWithoutAnyZone(String hosts, String current, String expected) {
    assertThat(CatalogVoters.choose(hosts(hosts), ids(current).collect(Collectors.toSet())))
        .containsExactlyInAnyOrderElementsOf(ids(expected).toList());
  }

  // The seeds are fixed, and a failure names its own.
  @Test
  void aRandomPlacementComesToRestAtTheBestBalance() {
    for (int seed = 0; seed < 400; seed++) {
      Random random = new Random(seed);
      int count = 3 + random.nextInt(6);
      int zones = 1 + random.nextInt(4);
      List<HostFacts> hosts =
          IntStream.rangeClosed(1, count)
              .mapToObj(id -> host(id + "" + (char) ('a' + random.nextInt(zones))))
              .toList();
      List<GroupRecord> groups = new ArrayList<>();
      List<Long> ids = new ArrayList<>(LongStream.rangeClosed(1, count).boxed().toList());
      for (int id = random.nextInt(30); id >= 0; id--) {
        if (random.nextInt(4) == 0) {
          Collections.shuffle(ids, random);
        }
        int replicas = Math.min(count, 2 + random.nextInt(3));
        groups.add(
            group(groups.size(), "/" + replicas).addAllVoters(ids.subList(0, replicas)).build());
      }

      for (int round = 0; completeMoves(groups, hosts); round++) {
        assertThat(round).as("rounds of seed %d", seed).isLessThan(50);
      }

      assertThat(improvement(groups, hosts)).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void aHostKeepsSpaceForTheSnapshotsOfItsTwoLargestGroups() {
    List<GroupRecord> groups = groups("123 124L 124 124 124 124");
    for (long spare : new long[] {69, 70}) {
      List<HostFacts> hosts = new ArrayList<>(hosts("1 2 3!"));
      hosts.add(
          new HostFacts(
              MemberId.of(4), "", State.LIVE, Set.of(), Set.of(), null, 2, spare, Set.of()));

      assertThat(plan(groups, hosts, false).starts()).hasSize(spare == 70 ? 1 : 0);
    }
  }

  @Test
  void anObstacleSaysWhyEachHostMayNotTakeTheReplica() {
    assertThat(plan(groups("123L"), hosts("1 2 3! 4% 5v 6~ 7$ 8?"), true).moves())
        .extracting(move -> move.obstacle().orElseThrow())
        .containsExactly(
            "no live host may take this replica: host 4 has too little disk space for it, host 5"
                + " has an older application version, host 6 has failed recently, host 7 is short"
                + " of disk space, host 8 is down");
  }

  @ParameterizedTest(name = "{0}; {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 2 3             | 123     |
          1a 2b 3c          | 123     |
          1 2 3?            | 123     | host 1
          1 2 3$            | 123     | host 1
          1$ 2$ 3$          | 123     | host 1
          1 2 3#            | 123     | host 1
          1 2 3~            | 123     |
          1 2^ 3            | 123     | host 3
          1 2 3 4 5?        | 12345/5 |
          1a 2a 3b 4c       | 123     | zone a
          1a 2a 3b 4b       | 123     |
          1a 2b 3c 4        | 134     | zone a
          1a 2b 3c 4C       | 134     | zone c
          1a 2a 3b 4b 5c    | 12345/5 |
          1a 2a 3b 4b 5c?   | 12345/5 | zone a
          1a 2b 3c 4c       | 12+4-3  |
          1 2 3! 4 5        | 12+5-3x4 | host 1
          """)
  void theSingleFailureThatWouldStopAGroup(String hosts, String group, @Nullable String expected) {
    assertThat(new SingleFailures(hosts(hosts)).fatalFor(group(0, group).build()))
        .isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest(name = "{0}; {1}; {2}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1   | 1L | 10 10 10 | 012 |
          1%  |    | 8 8 8    | 01  | host 1 has too little disk space for it
          1%& |    | 22       | 0   |
          1%  |    | 23 1     | 1   | host 1 has too little disk space for it
          1%  | 1L | 1        | ''  | host 1 has too little disk space for it
          1$  |    | 1        | ''  | host 1 is short of disk space
          """)
  void aHostRestoresTheGroupsThatFit(
      String host, @Nullable String stored, String sizes, String ids, @Nullable String obstacle) {
    List<GroupRecord> groups = stored == null ? List.of() : groups(stored);
    Map<Long, Long> bytes = new TreeMap<>();
    for (String size : sizes.split(" ", 0)) {
      bytes.put((long) bytes.size(), Long.valueOf(size));
    }

    assertThat(
            Planner.admit(groups, id -> new ReplicaSize(50, 0), hosts(host), MemberId.of(1), bytes))
        .isEqualTo(
            new Planner.Admission(
                ids(ids).map(MemberId::value).toList(), Optional.ofNullable(obstacle)));
  }

  /**
   * Each letter is a second, down or up. A host is dead after six, and steady after three to
   * twelve.
   */
  @ParameterizedTest
  @CsvSource({
    "ddddd, false, false",
    "dddddd, true, true",
    "ddduuddd, true, true",
    "ddduuuuuuuuuuuuddd, false, false",
    "duddduuudd, true, true",
    "dudu, false, true",
    "duduuu, false, false",
    "dduuuudduuuuddd, true, true",
    "dddddduu, true, true",
    "dddddduuud, false, true",
    "dddddddduuu, false, false",
    "duddddduuuu, true, true",
    "dudddddddddddddduuuuuuuuuuu, true, true",
    "dudddddddddddddduuuuuuuuuuuu, false, false"
  })
  void aShortLifeDoesNotResetAHostsHistory(String seconds, boolean dead, boolean suspect) {
    Duration second = Duration.ofSeconds(1);
    Duration minSteady = Duration.ofSeconds(3);
    Duration timeout = Duration.ofSeconds(6);
    HostHistory history = HostHistory.STEADY;
    for (char state : seconds.toCharArray()) {
      history = state == 'd' ? history.down(second) : history.up(second, minSteady, timeout);
    }

    assertThat(history.isDead(timeout)).isEqualTo(dead);
    assertThat(history.isSuspect(minSteady, timeout)).isEqualTo(suspect);
  }

  @Test
  void aTimeoutOfForeverDoesNotOverflow() {
    Duration second = Duration.ofSeconds(1);
    Duration forever = ChronoUnit.FOREVER.getDuration();

    HostHistory history = HostHistory.STEADY.down(second).up(second, second, forever);

    assertThat(history.isDead(forever)).isFalse();
  }

  @Test
  void rareShortOutagesNeverAddUpToADeath() {
    Duration minSteady = Duration.ofSeconds(30);
    Duration timeout = Duration.ofMinutes(5);
    HostHistory history = HostHistory.STEADY;
    for (int outage = 0; outage < 1000; outage++) {
      history = history.down(Duration.ofSeconds(2));
      assertThat(history.isDead(timeout)).isFalse();
      history = history.up(Duration.ofMinutes(5), minSteady, timeout);
      assertThat(history.isSuspect(minSteady, timeout)).isFalse();
    }
  }

  private static Planner.Plan plan(
      List<GroupRecord> groups, List<HostFacts> hosts, boolean balances) {
    return Planner.plan(groups, id -> size(groups.get((int) id)), hosts, balances);
  }

  // The tables keep a group's sizes in two fields that do not affect a plan.
  private static ReplicaSize size(GroupRecord group) {
    return new ReplicaSize(group.getRevision(), group.getReplaces());
  }

  private static boolean completeMoves(List<GroupRecord> groups, List<HostFacts> hosts) {
    Planner.Plan plan = plan(groups, hosts, true);
    assertThat(plan.starts().stream().map(start -> start.move().group())).doesNotHaveDuplicates();
    for (Planner.Start start : plan.starts()) {
      Move move = start.move();
      GroupRecord group = groups.get((int) move.group());
      assertThat(group.getVotersList()).doesNotContain(move.to().orElseThrow().value());
      int replica = group.getVotersList().indexOf(move.from().orElseThrow().value());
      groups.set(
          (int) move.group(),
          group.toBuilder().setVoters(replica, move.to().orElseThrow().value()).build());
    }
    return !plan.moves().isEmpty();
  }

  /** Tries all single moves, and then all their chains. */
  private static String improvement(List<GroupRecord> groups, List<HostFacts> hosts) {
    Map<Long, Integer> load = new HashMap<>();
    Set<List<Long>> reach = new HashSet<>();
    for (GroupRecord group : groups) {
      for (long from : group.getVotersList()) {
        load.merge(from, 1, Integer::sum);
        List<String> rest =
            group.getVotersList().stream()
                .filter(id -> id != from)
                .map(id -> hosts.get(id.intValue() - 1).zone())
                .toList();
        for (HostFacts to : hosts) {
          int change =
              Collections.frequency(rest, to.zone())
                  - Collections.frequency(rest, hosts.get((int) from - 1).zone());
          if (change <= 0 && !group.getVotersList().contains(to.id().value())) {
            if (change < 0) {
              return "group " + group.getGroup() + " could leave the zone of host " + from;
            }
            reach.add(List.of(from, to.id().value()));
          }
        }
      }
    }
    for (HostFacts via : hosts) {
      long middle = via.id().value();
      for (List<Long> first : List.copyOf(reach)) {
        List.copyOf(reach).stream()
            .filter(second -> first.get(1) == middle && second.get(0) == middle)
            .forEach(second -> reach.add(List.of(first.get(0), second.get(1))));
      }
    }
    return reach.stream()
        .filter(way -> load.get(way.get(0)) - load.getOrDefault(way.get(1), 0) > 1)
        .map(way -> way + " in " + load)
        .findAny()
        .orElse("");
  }

  private static Stream<MemberId> ids(String digits) {
    return digits.chars().mapToObj(digit -> MemberId.of(digit - '0'));
  }

  private static List<HostFacts> hosts(String text) {
    return Arrays.stream(text.split(" ", 0)).map(PlannerTest::host).toList();
  }

  private static HostFacts host(String text) {
    State state =
        Map.of("$", State.SHORT_OF_SPACE, "?", State.DOWN, "!", State.DEAD, "~", State.SUSPECT)
            .getOrDefault(
                text.replaceAll("[^$?!~]", ""), text.contains("&") ? State.RESTORING : State.LIVE);
    HostRemoval removal =
        HostRemoval.newBuilder()
            .setAllowsFewer(text.contains("<<"))
            .setSuccessor(Long.parseLong("0" + text.substring(1).replaceAll("\\D", "")))
            .build();
    return new HostFacts(
        MemberId.of(text.charAt(0) - '0'),
        text.replaceAll("[^a-dC]", ""),
        state,
        text.contains("#") ? Set.of(0L) : Set.of(),
        text.contains("_") ? Set.of(0L) : Set.of(),
        text.contains("<") ? removal : null,
        text.contains("v") ? 1 : 2,
        text.contains("$") ? -1 : text.contains("%") ? 45 : 1 << 20,
        text.contains("^") ? Set.of(1L) : Set.of());
  }

  private static List<GroupRecord> groups(String text) {
    List<GroupRecord> groups = new ArrayList<>();
    for (String one : text.split(" ", 0)) {
      groups.add(group(groups.size(), one).build());
    }
    // A deleted group must not count as one that lacks replicas.
    groups.add(GroupRecord.newBuilder().setGroup(groups.size()).setReplicas(3).build());
    return groups;
  }

  private static GroupRecord.Builder group(long id, String text) {
    GroupRecord.Builder group =
        GroupRecord.newBuilder().setGroup(id).setClusterId(1).setReplicas(3);
    char list = ' ';
    for (char next : text.replaceAll("[pLuDW]", "").toCharArray()) {
      if (!Character.isDigit(next)) {
        list = next;
        continue;
      }
      switch (list) {
        case '+' -> group.addJoining(1L << 48 | (next - '0')).setVersion(1);
        case '-' -> group.addLeaving(next - '0').setVersion(1);
        case 'x' -> group.addLeaving(1L << 48 | (next - '0'));
        case 's' -> group.addStalled(next - '0').setObstacle("it hangs");
        case '/' -> group.setReplicas(next - '0');
        default -> group.addVoters(next - '0');
      }
    }
    group.setRevision(text.contains("L") ? 50 : text.contains("u") ? -1 : 10);
    group.setReplaces(text.contains("D") ? group.getRevision() : 0);
    group.setLostVoters(text.contains("W") ? 1 : 0);
    return group.setPinned(text.contains("p"));
  }

  private static String describe(Planner.Plan plan) {
    List<Move> starts = plan.starts().stream().map(Planner.Start::move).toList();
    return plan.moves().stream()
        .map(
            move ->
                "%d:%s>%s%s %s%s"
                    .formatted(
                        move.group(),
                        move.from().map(MemberId::toString).orElse(""),
                        move.to().map(MemberId::toString).orElse(""),
                        move.running() ? "*" : starts.contains(move) ? "" : "...",
                        move.cause(),
                        move.obstacle()
                            .map(text -> text.replaceFirst("(\\S+ \\S+ \\S+).*", " ($1)"))
                            .orElse("")))
        .collect(Collectors.joining(", "));
  }
}
