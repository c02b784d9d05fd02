// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static io.raftwire.raft.client.RequestException.Reason.OVERLOADED;
import static io.raftwire.raft.client.RequestException.Reason.REJECTED;
import static io.raftwire.raft.client.RequestException.Reason.TIMEOUT;
import static io.raftwire.testkit.Retries.AFTER_PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.Member;
import io.raftwire.raft.node.Members;
import io.raftwire.raft.node.NodeStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Members publish the application's version, and see the lowest one. */
class ApplicationVersionTest extends ClusterFixture {

  /** The version of the nodes that are created from now on. */
  private int version;

  @BeforeEach
  void configure() {
    cluster.configure((id, builder) -> builder.applicationVersion(version));
  }

  @Test
  @Tag("long")
  void aRollingUpgradeRaisesTheMinimumWithItsLastMember() {
    version = 1;
    cluster.start(3);
    assertAllSee(1, List.of(1, 1, 1));

    version = 2;
    cluster.restart(1);
    assertAllSee(1, List.of(2, 1, 1));
    cluster.restart(2);
    assertAllSee(1, List.of(2, 2, 1));
    cluster.restart(3);
    assertAllSee(2, List.of(2, 2, 2));

    version = 0;
    cluster.restart(2);
    assertAllSee(0, List.of(2, 0, 2));
  }

  @Test
  void aNewCommandIsRefusedUntilEveryMemberCanApplyIt() {
    version = 2;
    startWithoutElections(1, 0, 0);
    version = 1;
    cluster.restart(2);
    version = 2;
    get(cluster.create(3, builder -> builder.requestTimeout(Duration.ofSeconds(4))).start());
    assertAllSee(1, List.of(2, 1, 2));
    Mono<Long> command = node(3).propose(NEEDS_VERSION_2);

    RequestException refusal = assertFails(command, REJECTED, TIMEOUT);

    assertThat(refusal.isIndeterminate()).isFalse();
    assertThat(read(1)).isZero();
    cluster.restart(2);
    assertAllSee(2, List.of(2, 2, 2));
    assertThat(get(command.retryWhen(AFTER_PAUSE))).isEqualTo(NEEDS_VERSION_2);
  }

  @Test
  void commandsThatWaitForAVersionLeaveMemoryForTheOthers() {
    cluster.configure(
        (id, builder) -> builder.memoryBytes(1 << 20).requestTimeout(Duration.ofHours(1)));
    startWithoutElections(1);
    get(node(1).propose(0L));

    RequestException refusal =
        assertFails(
            Flux.range(0, 5000).flatMap(i -> node(1).propose(NEEDS_VERSION_2), 500).then(),
            OVERLOADED);

    assertThat(refusal).hasMessageContaining("application version");
    assertThat(get(node(1).propose(1L))).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aStreamStopsBeforeANewCommandAndNamesTheVersion() {
    version = 1;
    startWithoutElections(1);

    RequestException refusal =
        assertFails(node(1).proposeAll(Flux.just(1L, NEEDS_VERSION_2, 1L)).then(), REJECTED);

    assertThat(refusal).hasMessageContaining("version: 2 (expected: at most 1");
    assertThat(read(1)).isEqualTo(1);
  }

  @Test
  void anOldLearnerLowersTheMinimumUntilItIsRemoved() {
    version = 3;
    cluster.configure((id, builder) -> builder.electionTimeout(Duration.ofHours(1))).start(1);
    assertAllSee(3, List.of(3));

    version = 2;
    get(cluster.create(2, builder -> builder.learner(true)).start());
    get(node(1).readIndex());
    assertThat(node(1).status().members().minApplicationVersion()).isEqualTo(2);

    cluster.stop(2);
    get(node(1).membership().remove(id(2)));
    assertAllSee(3, List.of(3));

    get(node(1).membership().addLearner(id(3), cluster.urls(3)));
    assertThat(node(1).status().members().minApplicationVersion()).isZero();
  }

  @Test
  void onlyAChangeOfTheVersionWritesAnEntry() {
    startWithoutElections(1);
    long start = get(node(1).log().read(1, 1)).getFirst().getIndex() - 1;
    // The founder and the leader's empty entry.
    assertThat(get(node(1).readIndex())).isEqualTo(start + 2);

    version = 1;
    cluster.restart(1);
    assertAllSee(1, List.of(1));
    get(node(1).snapshot());
    cluster.restart(1);

    // An empty entry for each start, and one for the version.
    assertThat(get(node(1).readIndex())).isEqualTo(start + 5);
    assertThat(node(1).status().members().minApplicationVersion()).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aForcedOrRestoredClusterHasOnlyItsOwnVersions(@TempDir Path files) {
    version = 1;
    startWithoutElections(1, 0);
    assertAllSee(1, List.of(1, 1));
    get(node(1).backup(files.resolve("backup")));
    cluster.kill(2);
    cluster.kill(1);

    version = 5;
    force(cluster.directory(1));
    cluster.restart(1);
    assertAllSee(5, List.of(5));

    version = 4;
    cluster.stop(1);
    Path directory = restore(files.resolve("backup"), files.resolve("restored"));
    get(cluster.create(1, builder -> builder.directory(directory)).start());
    assertAllSee(4, List.of(4));
  }

  /** Waits until the members from 1 on see these versions. */
  private void assertAllSee(int min, List<Integer> versions) {
    for (int id = 1; id <= versions.size(); id++) {
      Members members =
          get(
              node(id)
                  .statuses()
                  .filter(NodeStatus::ready)
                  .map(NodeStatus::members)
                  .filter(seen -> versions(seen).equals(versions))
                  .next());
      assertThat(members.minApplicationVersion()).isEqualTo(min);
    }
  }

  private static List<Integer> versions(Members members) {
    return members.all().values().stream().map(Member::applicationVersion).toList();
  }
}
