// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.host.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.internal.proto.GroupReport;
import io.raftwire.raft.node.internal.proto.MemberRecord;
import io.raftwire.raft.node.internal.proto.MembersRecord;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A replica is written as its member, its last term and index, and the members of its last entry.
 * Its applied index and the members at that index may follow. Members are digits: the voters, after
 * a plus sign the learners, and after a slash the outgoing voters.
 */
class SurveyTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the longer log of one term        | 1 2 9 123, 2 2 8 123    | 1
          a later term before a longer log  | 1 2 9 123, 2 3 5 123    | 2
          the same in the other order       | 2 3 5 123, 1 2 9 123    | 2
          the lower id of equal logs        | 1 2 9 123, 2 2 9 123    | 1
          that too in the other order       | 2 2 9 123, 1 2 9 123    | 1
          a learner that is ahead           | 1 2 8 123+4, 4 2 9 123+4 | 4
          not one that its log has removed  | 1 2 9 23, 2 2 8 123     | 2
          none without a member             | 1 2 9 23                | 0
          """)
  void choosesTheMostUpToDateLog(String name, String replicas, long best) {
    assertThat(survey(replicas).best().map(one -> one.report().getMember()).orElse(0L))
        .isEqualTo(best);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          two of three                      | 1 2 9 123, 2 2 9 123               | true
          one of three                      | 1 2 9 123                          | false
          half                              | 1 2 9 1234, 2 2 9 1234             | false
          a learner does not count          | 1 2 9 123+4, 4 2 9 123+4           | false
          both halves of a joint change     | 1 2 9 124+3/123, 2 2 9 124+3/123   | true
          only the incoming voters          | 1 2 9 124+3/123, 4 2 9 124+3/123   | false
          only the outgoing voters          | 1 2 9 124+3/123, 3 2 9 124+3/123   | false
          the voters of the best log count  | 1 2 9 12345, 2 2 8 123             | false
          a change that is not applied yet  | 1 2 9 123 8 1234, 2 2 9 123 8 1234 | false
          a change that one has applied     | 1 2 9 123 9 123, 2 2 9 123 8 1234  | true
          no member                         | 1 2 9 23                           | false
          """)
  void findsAMajority(String name, String replicas, boolean majority) {
    Survey survey = survey(replicas);
    assertThat(survey.isMajority(survey.members())).isEqualTo(majority);
  }

  @Test
  void aReplicaThatHasStoppedAfterItsRemovalDoesNotCountTowardsAMajority() {
    Survey.Replica removed = replica("5 2 9 126");
    GroupReport.Builder report = removed.report().toBuilder();
    report.getLastMembersBuilder().addRemoved(5);
    Survey survey =
        new Survey(
            List.of(
                new Survey.Replica(removed.host(), removed.url(), report.build()),
                replica("6 2 8 156")));

    assertThat(survey.in(0).members()).containsExactly(MemberId.of(6));
  }

  private static Survey survey(String replicas) {
    return new Survey(Arrays.stream(replicas.split(", ", -1)).map(SurveyTest::replica).toList());
  }

  private static Survey.Replica replica(String text) {
    String[] words = text.split(" ", -1);
    GroupReport.Builder report =
        GroupReport.newBuilder()
            .setMember(Long.parseLong(words[0]))
            .setLastTerm(Long.parseLong(words[1]))
            .setLastIndex(Long.parseLong(words[2]))
            .setLastMembers(members(words[3]));
    if (words.length > 4) {
      report.setAppliedIndex(Long.parseLong(words[4])).setMembers(members(words[5]));
    }
    return new Survey.Replica(
        MemberId.of(report.getMember()), PeerUrls.of("http://h:1").urls().get(0), report.build());
  }

  private static MembersRecord members(String text) {
    MembersRecord.Builder members = MembersRecord.newBuilder();
    char section = ' ';
    for (char each : text.toCharArray()) {
      if (!Character.isDigit(each)) {
        section = each;
      } else if (section == '/') {
        members.addOutgoing(each - '0');
      } else {
        members.addMembers(
            MemberRecord.newBuilder()
                .setId(each - '0')
                .setUrls("http://h:" + each)
                .setVoter(section == ' '));
      }
    }
    return members.build();
  }
}
