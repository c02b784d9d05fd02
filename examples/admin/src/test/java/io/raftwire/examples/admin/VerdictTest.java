// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.admin.GroupStatus;
import io.raftwire.raft.admin.GroupStatus.MemberDetail;
import io.raftwire.raft.admin.GroupStatus.OwnState;
import io.raftwire.raft.catalog.GroupHealth;
import io.raftwire.raft.catalog.Move;
import io.raftwire.raft.catalog.Placement;
import io.raftwire.raft.node.ClusterStatus.MemberRole;
import io.raftwire.raft.node.ClusterStatus.MemberStatus;
import io.raftwire.raft.node.StateComparison;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each letter is a member: ready (r), down (d), not ready (n), a ready learner (l), being removed
 * (x), with a wrong clock (w) or a time that is ahead (t), in contact with an ended cluster (e), or
 * ready without its replica of group 7 (g) or of the catalog (c). One with a newer version is v,
 * and one whose initial members were removed is i.
 */
class VerdictTest {

  @Test
  void theRemedyForOmittedGroupsSparesThoseThatAwaitTheirRestore() {
    assertThat(Verdict.ofOmitted(List.of(7L)).get(0))
        .contains(
            "wait", "enlarge the volume", "group restore", "only for groups that no backup has");
  }

  @Test
  void anExceptionWithoutAMessageIsShownWithItsPlace() {
    assertThat(
            List.of(new NullPointerException(), new RuntimeException(new IllegalStateException())))
        .map(AdminTool::describe)
        .allMatch(text -> text.matches("unexpected java.lang.\\w+ at .*VerdictTest.*"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rrr   | true  | ''
          rrrl  | true  | ''
          rrn   | true  | member 3 is not ready: lagging
          rrw   | true  | the clock of member 3 differs from its peers' by -5000 ms
          rrt   | true  | the replicated time on member 3 is 5000 ms ahead; once the clocks are right, run reset-time
          rre   | true  | the cluster that a force has ended, or another successor of it, still responds to member 3 at [http://old:1]; stop the members of the cluster that you give up
          rri   | true  | all initial members of member 3 were removed, so it could not join with an empty directory; restart it with current ones
          rrl   | true  | it is at risk: 2 of 2 voters respond, and one more failure would stop it
          rrrrd | true  | it lacks a replica: 4 of 5 voters respond / member 5 is down, or does not respond at http://h5:1
          nnn   | false | it has no leader: 3 of 3 voters respond / member 1 is not ready: lagging / member 2 is not ready: lagging / member 3 is not ready: lagging
          ''    | false | the responder is joining, and has yet to receive the members of it
          nd    | false | it has stopped: 1 of 2 voters respond / member 1 is not ready: lagging / member 2 is down, or does not respond at http://h2:1
          """)
  void namesTheProblemsOfMembers(String members, boolean leader, String problems) {
    assertThat(String.join(" / ", Verdict.ofMembers(status(members, leader), Set.of(), "it")))
        .isEqualTo(problems);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          rrr  | 123  | HEALTHY       | 123  | '' | 3 | ''
          rrg  | 123  | STOPPED       | 123  | '' | 3 | groups that have stopped: 7
          rrg  | 123  | AT_RISK       | 123  | '' | 3 | host 3 has no ready voter of group 7 / groups that are at risk: 7
          rrg  | 123  | HEALTHY       | 123  | '' | 3 | host 3 has no ready voter of group 7
          rrc  | 123  | HEALTHY       | 123  | '' | 3 | host 3 has no ready voter of the catalog
          rrr  | 123  | AT_RISK       | 12   | '' | 3 | groups that are at risk: 7 / groups that lack a replica: 7
          rrrr | 1234 | LACKS_REPLICA | 1234 | '' | 5 | groups that lack a replica: 7
          rrrr | 1234 | HEALTHY       | 123  | 4  | 3 | groups that have yet to complete a move: 7
          rrrx | 1234 | HEALTHY       | 123  | '' | 3 | the removal of host 4 is unfinished; complete it with "host remove", or run "host cancel-removal"
          rrrl | 1234 | HEALTHY       | 124  | '' | 3 | ''
          rrrr | 123  | HEALTHY       | 123  | '' | 3 | host 4 has yet to enter the catalog
          rrrrd | 12345 | HEALTHY     | 123  | '' | 3 | the catalog lacks a replica: 4 of 5 voters respond / host 5 is down, or does not respond at http://h5:1 / host 5 has no replicas; start it, or run "host remove 5"
          rrrn | 1234 | HEALTHY       | 123  | '' | 3 | host 4 is not ready: lagging
          rrr  | 1234 | HEALTHY       | 123  | '' | 3 | host 4 is lost, and groups still have places on it
          rr   | 12   | HEALTHY       | 123  | '' | 3 | the catalog is at risk: 2 of 2 voters respond, and one more failure would stop it
          """)
  void namesTheProblemsOfHosts(
      String members,
      String hosts,
      GroupHealth health,
      String voters,
      String joining,
      int replicas,
      String problems) {
    Placement group =
        new Placement(
            ClusterId.of(1),
            ids(voters),
            ids(joining),
            Set.of(),
            replicas,
            false,
            health,
            Optional.empty());

    List<String> found =
        Verdict.ofHosts(
            status(members, true), Set.of(), ids(hosts), Map.of(), Map.of(7L, group), List.of());

    assertThat(String.join(" / ", found)).isEqualTo(problems);
  }

  @Test
  void aPlannedMoveFailsTheCheck() {
    Placement group =
        new Placement(
            ClusterId.of(1),
            ids("123"),
            Set.of(),
            Set.of(),
            3,
            false,
            GroupHealth.HEALTHY,
            Optional.empty());
    Move move =
        new Move(
            7,
            Optional.of(MemberId.of(1)),
            Optional.of(MemberId.of(4)),
            Move.Cause.BALANCE,
            false,
            Optional.empty());

    assertThat(
            Verdict.ofHosts(
                status("rrrr", true),
                Set.of(),
                ids("1234"),
                Map.of(),
                Map.of(7L, group),
                List.of(move)))
        .containsExactly("groups that wait for a move: 7");
  }

  @ParameterizedTest
  @CsvSource({
    "rrrrr, aaabc, true",
    "rllrr, aaabc, false",
    "rrrrr, aaabb, false",
    "rrrrr, aabbc, false"
  })
  void theCatalogMustSurviveOneZoneOfThree(String members, String names, boolean fails) {
    Map<MemberId, String> zones =
        IntStream.range(0, 5)
            .boxed()
            .collect(Collectors.toMap(i -> MemberId.of(i + 1), i -> names.substring(i, i + 1)));

    assertThat(
            Verdict.ofHosts(
                status(members, true), Set.of(), ids("12345"), zones, Map.of(), List.of()))
        .hasSize(fails ? 1 : 0)
        .allMatch(problem -> problem.startsWith("the catalog would stop with zone a"));
  }

  @Test
  void namesAFatalFailureAnOldVersionAndAMissingZone() {
    Placement group =
        new Placement(
            ClusterId.of(1),
            ids("123"),
            Set.of(),
            Set.of(),
            3,
            false,
            GroupHealth.HEALTHY,
            Optional.of("zone a"));
    Map<MemberId, String> zones = Map.of(MemberId.of(1), "a", MemberId.of(2), "b");

    assertThat(
            Verdict.ofHosts(
                status("rvv", true), Set.of(), ids("123"), zones, Map.of(7L, group), List.of()))
        .containsExactly(
            "host 1 has the application version 0 (expected: 2); update it",
            "host 3 has no zone, although others have one",
            "groups that would stop with zone a: 7");
  }

  @Test
  void shortensLongLists() {
    Placement stopped =
        new Placement(
            ClusterId.of(1),
            ids("123"),
            Set.of(),
            Set.of(),
            3,
            false,
            GroupHealth.STOPPED,
            Optional.empty());
    Map<Long, Placement> groups =
        LongStream.range(0, 500).boxed().collect(Collectors.toMap(id -> id, id -> stopped));

    assertThat(
            Verdict.ofHosts(status("rrr", true), Set.of(), ids("123"), Map.of(), groups, List.of()))
        .containsExactly("groups that have stopped: 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 and 490 more");
  }

  private static Set<MemberId> ids(String digits) {
    return digits.chars().mapToObj(digit -> MemberId.of(digit - '0')).collect(Collectors.toSet());
  }

  private static GroupStatus status(String members, boolean leader) {
    MemberId first = MemberId.of(1);
    return new GroupStatus(
        0,
        ClusterId.of(1),
        first,
        true,
        leader ? Optional.of(first) : Optional.empty(),
        1,
        1,
        IntStream.range(0, members.length())
            .mapToObj(i -> member(i + 1, members.charAt(i)))
            .toList(),
        Optional.empty());
  }

  private static MemberDetail member(int id, char state) {
    List<Long> unready = state == 'g' ? List.of(7L) : state == 'c' ? List.of(-2L) : List.of();
    OwnState own =
        new OwnState(
            state != 'n',
            state == 'n' ? "lagging" : "",
            1,
            1,
            unready,
            state == 'x',
            state == 'w' ? OptionalLong.of(-5000) : OptionalLong.empty(),
            state == 't' ? OptionalLong.of(5000) : OptionalLong.empty(),
            state == 'e' ? List.of(PeerUrls.of("http://old:1")) : List.of(),
            state == 'i',
            StateComparison.NONE,
            Map.of());
    MemberRole role = state == 'l' ? MemberRole.LEARNER : MemberRole.FOLLOWER;
    return new MemberDetail(
        MemberId.of(id),
        PeerUrls.of("http://h" + id + ":1"),
        state == 'v' ? 2 : 0,
        new MemberStatus(role, OptionalLong.empty(), Optional.empty()),
        state == 'd' ? Optional.empty() : Optional.of(own));
  }
}
