// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.node.internal.startup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.raft.node.DurableStateMachine;
import io.raftwire.raft.node.Positions;
import io.raftwire.raft.node.internal.lifecycle.ScriptedReplica;
import io.raftwire.raft.node.internal.proto.StoredGroup;
import io.raftwire.raft.storage.internal.identity.Identity;
import io.raftwire.raft.storage.internal.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoveryTest {

  private final ScriptedReplica replica = new ScriptedReplica();
  private final Store store = new Store();

  @AfterEach
  void close() throws IOException {
    replica.close();
  }

  @ParameterizedTest
  @CsvSource({
    "9,  true,  0,  'restore from [10], sync'",
    "10, true,  10, 'restore from [10], sync'",
    "10, true,  0,  sync",
    "10, false, 10, ''"
  })
  void aStoreIsRestoredOnlyIfItIsBehindTheSnapshotOrThatIsANewBackup(
      long stored, boolean hasData, long backupIndex, String calls) throws Exception {
    installSnapshotBetweenTwoOthers();
    if (!hasData) {
      replica.snapshots().deleteData(10);
    }
    changeIdentity(group -> group.setBackupIndex(backupIndex));

    restartAt(stored);

    assertThat(String.join(", ", store.calls)).isEqualTo(calls);
    assertThat(replica.snapshots().indexes()).containsExactly(10L);
    assertThat(replica.status().members().all()).hasSize(3);
  }

  @Test
  void aStoreThatIsBehindACheckpointIsRefused() throws Exception {
    installSnapshotBetweenTwoOthers();
    replica.snapshots().deleteData(10);

    restartAt(9);

    assertThat(replica.termination()).hasMessageContaining("behind the compacted log");
  }

  @Test
  void theOtherSnapshotsStayIfTheLatestIsDamaged() throws Exception {
    installSnapshotBetweenTwoOthers();
    Path data = replica.snapshots().data(10);
    Files.writeString(data, "damaged");

    restartAt(9);

    assertThat(replica.termination()).isNotNull();
    assertThat(snapshotsBeside(data)).containsExactly(5L, 10L, 15L);
  }

  @Test
  void whatTheStoreHasAppliedCountsAsCommitted() {
    replica.machine = store;
    replica.follow();
    replica.receive(replica.nextAppend(replica.entry("a")).setCommit(4));

    restartAt(5);

    assertThat(replica.log().hardState().getCommit()).isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aForceRemovesAllButTheSurvivorsInTheNextTerm(boolean copy) throws Exception {
    replica.follow();
    replica.sendSnapshot(10);
    long term = replica.status().term();
    Recovery.markForced(replica.log(), ClusterId.of(8));
    changeIdentity(group -> group.setCopy(copy).addSurvivors(3));

    replica.restart();

    assertThat(replica.status().members().voters())
        .containsExactlyInAnyOrder(MemberId.of(1), MemberId.of(3));
    assertThat(replica.log().term(replica.log().lastIndex())).isEqualTo(term + 1);
    StoredGroup stored = LocalIdentity.stored(requireNonNull(replica.log().identity()));
    assertThat(stored.getForcing()).isFalse();
    assertThat(stored.getForced()).isEqualTo(!copy);
  }

  private void installSnapshotBetweenTwoOthers() throws Exception {
    replica.machine = store;
    replica.follow();
    replica.sendSnapshot(10);
    for (long index : List.of(5L, 15L)) {
      replica.snapshots().save(index, ByteString.EMPTY, Files::createFile);
    }
  }

  private void restartAt(long storedIndex) {
    replica.crash();
    store.position = Positions.of(storedIndex);
    store.calls.clear();
    replica.start();
  }

  private void changeIdentity(UnaryOperator<StoredGroup.Builder> change) throws IOException {
    Identity own = requireNonNull(replica.log().identity());
    ByteString stored = change.apply(LocalIdentity.stored(own).toBuilder()).build().toByteString();
    replica
        .log()
        .writeIdentity(new Identity(own.member(), own.cluster(), own.directoryId(), stored));
    replica.host().log.directory().log().sync();
  }

  private static List<Long> snapshotsBeside(Path data) throws IOException {
    return SnapshotDirectory.readOnly(data.resolve("../..").normalize()).indexes();
  }

  private static final class Store extends ScriptedReplica.Machine
      implements DurableStateMachine<String, String> {

    final List<String> calls = new ArrayList<>();
    long position;

    @Override
    public long open(Path directory) {
      return position;
    }

    @Override
    public void restore(Path snapshot) throws IOException {
      calls.add("restore from " + snapshotsBeside(snapshot));
    }

    @Override
    public void sync() {
      calls.add("sync");
    }

    @Override
    public void close() {}
  }
}
