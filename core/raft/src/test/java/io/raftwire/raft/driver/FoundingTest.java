// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.driver;

import static io.raftwire.raft.driver.VirtualCluster.DATA;
import static io.raftwire.raft.driver.VirtualCluster.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftwire.MemberId;
import io.raftwire.raft.LogWrite;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.driver.VirtualCluster.Member;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  void aRepeatedCallDoesNothing(int id) {
    cluster.elect(3).write(1);
    Member member = cluster.get(id);
    member.saved.clear();
    StepVerifier.create(member.raft.found(cluster.founders)).verifyComplete();
    assertThat(member.saved).isEmpty();
    assertThat(member.running).isNotDone();
  }

  @Test
  void allFoundersMayCallAtOnce() {
    cluster.found(3);
    cluster.all().forEach(member -> member.raft.found(cluster.founders).block());
    cluster.pass(3_000);
    cluster.get(2).write(1);
    cluster.pass(200);
    assertThat(cluster.all()).allMatch(member -> member.count == 1);
  }

  @ParameterizedTest
  @CsvSource({"3, 5, false", "5, 3, false", "3, 3, false", "3, 5, true", "5, 3, true"})
  void theLogsOfTwoFoundingsNeverMix(int oldWrites, int newWrites, boolean snapshots) {
    cluster.elect(3).write(oldWrites);
    cluster.pass(200);
    if (snapshots) {
      cluster.get(3).snapshot().block();
    }
    assertTheOldMemberTerminates(newWrites, snapshots);
  }

  @Test
  void aLogWithoutAFoundingIdDoesNotMixWithANewOne() {
    cluster.elect(3).write(3);
    cluster.pass(200);
    Member old = cluster.get(3);
    old.snapshot().block();
    old.stop();
    Snapshot.Builder snapshot = old.storage.snapshot().orElseThrow().toBuilder();
    snapshot.getMetadataBuilder().clearFoundingId();
    HardState state = old.storage.hardState();
    old.storage = new MemoryStorage();
    old.storage.save(new LogWrite(snapshot.build(), List.of(), state)).block();
    assertTheOldMemberTerminates(5, false);
  }

  private void assertTheOldMemberTerminates(int newWrites, boolean snapshots) {
    Member old = cluster.get(3);
    old.stop();
    long lastIndex = old.storage.lastIndex();
    cluster.get(2).restartEmpty();
    Member founder = cluster.get(1).restartEmpty();
    founder.raft.found(cluster.founders).block();
    cluster.pass(3_000);
    founder.write(newWrites);
    if (snapshots) {
      founder.snapshot().block();
    }

    var read = old.start().raft.readIndex().toFuture();
    cluster.pass(3_000);
    assertThat(read).isCompletedExceptionally();
    assertThatThrownBy(old.running::join).hasMessageContaining("another founding");
    assertThat(old.storage.lastIndex()).isEqualTo(lastIndex);
    founder.write(1);
    assertThat(founder.count).isEqualTo(newWrites + 1);
  }

  @Test
  void storagesThatWereFilledWithASnapshotNeedNoFounding() {
    Snapshot.Builder seed = Snapshot.newBuilder().setData(ByteString.copyFromUtf8("0"));
    seed.getMetadataBuilder()
        .setIndex(1)
        .setTerm(1)
        .getConfStateBuilder()
        .addAllVoters(List.of(1L, 2L, 3L));
    for (long id = 1; id <= 3; id++) {
      cluster.get(id).storage.save(new LogWrite(seed.build(), List.of(), null)).block();
      cluster.get(id).start();
    }
    cluster.pass(3_000);
    cluster.get(1).stop();
    cluster.pass(5_000);
    cluster.get(2).write(1);
    assertThat(cluster.get(2).count).isOne();
  }

  @Test
  void noSecondClusterIsFoundedBesideASurvivor() {
    cluster.elect(3).write(3);
    cluster.get(2).restartEmpty();
    Member founder = cluster.get(1).restartEmpty();
    cluster.pass(5_000);
    founder.raft.found(cluster.founders).subscribe();
    cluster.pass(20_000);
    assertThat(cluster.all()).noneMatch(Member::leads);

    founder.raft.forceVoting().block();
    cluster.pass(5_000);
    assertThat(cluster.all()).allMatch(member -> member.count == 3);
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
