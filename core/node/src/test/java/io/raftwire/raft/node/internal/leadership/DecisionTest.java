// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.internal.leadership.Decision.Cause;
import io.raftwire.raft.node.internal.leadership.Decision.Facts;
import io.raftwire.raft.node.internal.leadership.Decision.History;
import io.raftwire.raft.node.internal.leadership.Decision.Replica;
import io.raftwire.raft.node.internal.proto.MemberReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each row describes the members 1, 2 and so on, separated by slashes, as member 1 sees them. A
 * member is healthy apart from its words. For example, "silent=23" reports the members 2 and 3 as
 * silent. Times are in tenths of an election timeout.
 */
class DecisionTest {

  private static final long TENTH = 100_000_000;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          healthy                        | leader / . / .                                       | NONE          |
          a dead member                  | leader silent=3 / silent=3 / dead                    | NONE          |
          stopping                       | leader stopping / trailing / .                       | STOPPING      | 0>3 5>2 10>3 15>2 20>3 25>2 30>3 35>2 40>3
          stopping, by priority          | leader stopping / . / priority=2 stalled / priority=0 | STOPPING     | 0>2 5>2 10>2 15>2 20>2 25>2 30>2 35>2 40>2
          all stop                       | leader stopping / stopping / stopping                | STOPPING      |
          stalled                        | leader stalled / stalled / .                         | STALLED       | 0>3 5>3 10>3 15>3 20>3!
          stalled, without a successor   | leader stalled / dead / stalled                      | STALLED       | 20!
          stalled, by its own timeout    | leader stalled / dead / stalled timeout=40           | STALLED       | 20!
          stalled, and one is starting   | leader stalled / starting / .                        | STALLED       | 0>3 5>2 10>3 15>2 20>3!
          stalled and alone              | leader stalled / learner                             | STALLED       |
          priority 0                     | leader priority=0 / trailing / priority=0            | PRIORITY_ZERO | 0>2 5>2 10>2 15>2 20>2!
          only priority 0                | leader priority=0 / priority=0 / priority=0          | NONE          |
          removal                        | leader leaving=12 / . / trailing                     | REMOVAL       | 0>3 5>3 15>3 35>3
          a cut link                     | leader silent=3 / verified=13 / dead                 | REACH         | 5>2 10>2 20>2 40>2
          a link cut in one direction    | leader / verified=13 / silent=1                      | REACH         | 5>2 10>2 20>2 40>2
          a link that loses commands     | leader / verified=13 / broken=1                      | REACH         | 5>2 10>2 20>2 40>2
          the hub has a longer timeout   | leader silent=3 / verified=13 timeout=40 / dead      | REACH         | 20>2 25>2 35>2
          the hub has verified nothing   | leader silent=3 / verified=1 / dead                  | NONE          |
          the hub has a backlog          | leader silent=3 / verified=13 lagging / dead         | REACH         | 5>2 10>2 20>2 40>2
          a slow host, and a backlog     | leader sluggish / sluggish / lagging                 | SLOW          |
          the hub trails                 | leader silent=3 / verified=13 trailing / dead        | REACH         |
          the hub is a learner           | leader silent=3 / verified=134 learner / dead / .    | NONE          |
          the hub has no space           | leader silent=3 / verified=13 short / dead / . / .   | NONE          |
          the cut-off member has stopped | leader silent=3 / verified=13 / stopped              | NONE          |
          a follower loses all commands  | leader broken=3 / verified=1 / broken=1              | NONE          |
          reach precedes priority        | leader / priority=2 silent=3 / .                     | NONE          |
          no quorum                      | leader broken=23 / verified=3 trailing / .           | NO_QUORUM     | 5>2!
          a quorum with a hung disk      | leader silent=45 / stopped / verified=145 / dead / dead | NO_QUORUM  | 5>3!
          no member reaches a quorum     | leader broken=23 / broken=3 / .                      | NONE          |
          no space                       | leader short / trailing / short / . / .              | NO_SPACE      | 5>4 10>5 20>2 40>4
          no quorum has space            | leader short / short / .                             | NONE          |
          priority                       | leader / priority=2 / priority=3                     | PRIORITY      | 20>3
          priority, trailing             | leader / priority=2 trailing / .                     | PRIORITY      |
          priority, lagging              | leader / priority=2 lagging / .                      | PRIORITY      |
          stopping, and one lags         | leader stopping / lagging / .                        | STOPPING      | 0>3 5>2 10>3 15>2 20>3 25>2 30>3 35>2 40>3
          priority, starting             | leader / priority=2 starting / .                     | NONE          |
          priority, stalled              | leader / priority=2 stalled / .                      | NONE          |
          priority, short of space       | leader / priority=2 short / .                        | NONE          |
          priority, on a slow disk       | leader slow / priority=2 / .                         | PRIORITY      |
          balance                        | leader offered=3 / . / .                             | BALANCE       | 20>3
          balance, over a cut link       | leader offered=3 / . / silent=2                      | NONE          |
          balance, to a lower priority   | leader priority=2 offered=3 / . / .                  | NONE          |
          balance, to a slow host        | leader offered=3 / . / sluggish                      | NONE          |
          priority, on a slow host       | leader / priority=2 sluggish / .                     | NONE          |
          a slow host                    | leader sluggish priority=2 trailing / sluggish / .   | SLOW          | 5>3 10>3 20>3 40>3
          a slow host, and one trails    | leader sluggish / sluggish / trailing                | SLOW          |
          all hosts are slow             | leader sluggish / sluggish / sluggish                | NONE          |
          etcd members                   | leader stalled / etcd / etcd trailing                | STALLED       | 0>2 5>3 10>2 15>3 20>2!
          a follower                     | stalled / leader / priority=2                        | NONE          |
          """)
  void whoLeads(String name, String members, Cause cause, String expected) {
    // "5>2" is a transfer to member 2 at the time 5, and "!" a step-down.
    List<String> acts = new ArrayList<>();
    History history = History.NONE;
    boolean leads = true;
    for (int time = 0; time <= 40 && leads; time++) {
      Decision decision = Decision.of(facts(members, time), history);
      history = decision.history();
      leads = !decision.stepsDown();
      MemberId to = decision.successor();
      assertThat(to == null || decision.hasSuccessor()).isTrue();
      if (to != null || !leads) {
        acts.add(time + (to == null ? "" : ">" + to) + (leads ? "" : "!"));
      }
    }

    assertThat(history.cause()).isEqualTo(cause);
    assertThat(String.join(" ", acts)).isEqualTo(expected == null ? "" : expected);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          healthy                          | . / . / .                            | true
          stalled                          | stalled / . / .                      | false
          stopping                         | stopping / . / .                     | false
          priority 0                       | priority=0 / . / .                   | false
          priority 0, as a last resort     | priority=0 needed / . / .            | true
          short of space                   | short / . / .                        | false
          short of space, as a last resort | short needed / . / etcd              | true
          short of space, like a quorum    | short / short / .                    | true
          short of space, beside etcd      | short / etcd / etcd                  | true
          short of space, others stalled   | short / stalled / priority=0         | true
          short, and the only former voter | short learner outgoing=1 / .         | true
          short, and needed while joint    | short learner outgoing=123 / . / stopped / . | true
          short, and not needed while joint | short learner outgoing=123 / . / . / . | false
          its commands are lost            | broken=23 / . / .                    | false
          all commands are lost            | broken=23 / broken=3 / .             | true
          """)
  void whoCampaigns(String name, String members, boolean mayCampaign) {
    assertThat(Decision.of(facts(members, 0), History.NONE).mayCampaign()).isEqualTo(mayCampaign);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          healthy                          | . / leader / .                           | READY              | false
          no leader                        | short / . / .                            | NO_LEADER          | false
          lagging                          | lagging learner / leader / .             | LAGGING            | false
          a query hangs                    | delayed / leader / .                     | LAGGING            | false
          the disk of a sole voter hangs   | leader hung                              | LAGGING            | false
          not promoted                     | learner / leader / .                     | AWAITING_PROMOTION | false
          its commands are lost            | broken=2 short / leader / .              | COMMANDS_LOST      | false
          the leader's commands are lost   | . / leader broken=1 / .                  | COMMANDS_LOST      | false
          another link loses commands      | broken=3 / leader broken=3 / .           | READY              | false
          it leads, and loses a minority   | leader broken=2 / . / .                  | READY              | false
          it leads, and loses a quorum     | leader broken=2 / . / broken=1           | COMMANDS_LOST      | false
          it is short of space             | short lagging / leader / .               | NO_DISK_SPACE      | false
          the leader is short of space     | . / leader short / .                     | NO_DISK_SPACE      | true
          a minority is short of space     | . / leader / short                       | READY              | false
          a learner is short of space      | leader / . / short learner               | READY              | false
          a quorum is short of space       | leader / short / short                   | NO_DISK_SPACE      | true
          half are short of space          | leader / . / short / short               | NO_DISK_SPACE      | true
          the only live follower is short  | leader silent=3 / short / dead           | NO_DISK_SPACE      | true
          """)
  void whoIsReadyAndAccepts(String name, String members, Condition condition, boolean refuses) {
    Decision decision = Decision.of(facts(members, 0), History.NONE);

    assertThat(decision.condition()).isEqualTo(condition);
    assertThat(decision.leaderRefuses()).isEqualTo(refuses);
  }

  private static Facts facts(String row, int time) {
    List<List<String>> words =
        Stream.of(row.split("/", -1)).map(one -> List.of(one.trim().split(" ", -1))).toList();
    List<Replica> members =
        IntStream.range(0, words.size()).mapToObj(i -> replica(i + 1, words.get(i))).toList();
    Replica leader =
        members.stream()
            .filter(member -> words.get((int) member.process() - 1).contains("leader"))
            .findAny()
            .orElse(null);
    List<String> own = words.get(0);
    Set<MemberId> leaving =
        ids(own, "leaving").stream().map(MemberId::of).collect(Collectors.toSet());
    MemberId offered = ids(own, "offered").stream().map(MemberId::of).findAny().orElse(null);
    return new Facts(
        (time + 100) * TENTH,
        members.get(0),
        members,
        ids(own, "outgoing").stream().map(MemberId::of).toList(),
        leader,
        Decision.progress(
            leader != null,
            !own.contains("lagging"),
            own.contains("delayed"),
            own.contains("hung")),
        own.contains("learner") ? Condition.AWAITING_PROMOTION : Condition.READY,
        own.contains("needed"),
        own.contains("slow") ? 11 * TENTH : 0,
        time * TENTH,
        new Decision.Request(leaving, offered));
  }

  private static Replica replica(long id, List<String> words) {
    MemberReport report =
        MemberReport.newBuilder()
            .setElectionNanos(Long.parseLong(value(words, "timeout", "10")) * TENTH)
            .setStarting(words.contains("starting"))
            .setSlow(words.contains("sluggish"))
            .addAllSilent(ids(words, "silent"))
            .addAllBroken(ids(words, "broken"))
            .addAllVerified(ids(words, "verified"))
            .build();
    boolean reports = !words.contains("dead") && !words.contains("etcd");
    return new Replica(
        MemberId.of(id),
        id,
        !words.contains("learner"),
        Integer.parseInt(value(words, "priority", "1")),
        reports ? report : MemberReport.getDefaultInstance(),
        !words.contains("stopped"),
        words.contains("stalled"),
        words.contains("stopping"),
        words.contains("short"),
        !words.contains("dead"),
        !words.contains("trailing"),
        words.contains("lagging"));
  }

  private static List<Long> ids(List<String> words, String key) {
    return value(words, key, "").chars().mapToObj(digit -> (long) (digit - '0')).toList();
  }

  private static String value(List<String> words, String key, String absent) {
    return words.stream()
        .filter(word -> word.startsWith(key + "="))
        .map(word -> word.substring(key.length() + 1))
        .findAny()
        .orElse(absent);
  }
}
