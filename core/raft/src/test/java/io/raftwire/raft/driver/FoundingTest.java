// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static io.raftwire.raft.driver.VirtualCluster.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.driver.VirtualCluster.Member;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

@Timeout(60)
class FoundingTest {

  @RegisterExtension final DriverLog log = new DriverLog();
  private final VirtualCluster cluster = new VirtualCluster();

  @Test
  void theOtherFoundersLearnTheMembersFromTheLeader() {
    cluster.elect(3);
    assertThat(cluster.get(3).members().voters())
        .containsExactlyElementsOf(cluster.founders.keySet());
    assertThat(cluster.get(3).members().urls(MemberId.of(2))).contains(url(2));
    assertThat(cluster.get(3).members().isJoint()).isFalse();
  }

  @Test
  void aFounderWithoutItsStorageFoundsNothing() {
    Member founder = cluster.elect(1);
    founder.stop();
    founder.storage = new MemoryStorage();
    log.infos.clear();
    var proposal = founder.start().raft.propose(DATA).toFuture();
    cluster.pass(60_000);
    assertThat(proposal).isNotDone();
    assertThat(log.infos).singleElement().asString().startsWith("1: the storage is empty");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aClusterIsFoundedOnlyOnce(int id) {
    cluster.elect(3);
    StepVerifier.create(cluster.get(id).raft.found(cluster.founders))
        .verifyErrorSatisfies(
            e -> assertThat(e).hasMessageContaining("already belongs to a cluster"));
    assertThat(cluster.get(id).running).isNotDone();
  }

  @Test
  void theFoundingCompletesOnlyWhenItIsSaved() {
    Member member = cluster.get(1);
    member.beforeSave = Mono.never();
    var founded = member.start().raft.found(Map.of(member.id, url(1))).toFuture();
    assertThat(founded).isNotDone();
    member.stop();
    assertThat(founded).isCompletedExceptionally();
  }

  @Test
  void theFoundersMustIncludeThisMember() {
    RaftDriver raft = cluster.get(1).start().raft;
    assertThatThrownBy(() -> raft.found(Map.of(MemberId.of(2), url(2))))
        .hasMessage("founders: [2] (expected: ids other than 0, including 1)");
  }

  @Test
  void twoFoundersMustNotHaveOneUrl() {
    RaftDriver raft = cluster.get(1).start().raft;
    var founders = Map.of(MemberId.of(1), url(1), MemberId.of(2), url(2), MemberId.of(3), url(2));

    assertThatThrownBy(() -> raft.found(founders).subscribe())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("founders: %s twice (expected: each URL once)", url(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void membersThatHaveOnlyTheFirstEntriesFormNoQuorumOfTheirOwn(int entries) {
    cluster.settings = config -> config.maxAppendBytes(1);
    cluster.lost =
        message ->
            message.getFrom() == 1
                && message.getEntriesCount() > 0
                && message.getEntries(0).getIndex() > entries;
    cluster.elect(7);
    cluster
        .all()
        .forEach(member -> member.partitioned = member.id.value() == 1 || member.id.value() > 4);
    cluster.pass(20_000);
    assertThat(cluster.all()).noneMatch(Member::leads);
  }
}
