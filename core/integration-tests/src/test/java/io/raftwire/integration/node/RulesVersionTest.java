// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.json.Json;
import io.raftwire.raft.client.Applied;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testing.TestCluster;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

/** A release that changes what {@code apply} does. */
@Timeout(180)
class RulesVersionTest {

  static final class Calls {
    List<Integer> versions = new ArrayList<>();
    @Nullable Instant deadline;
  }

  /** Records the rules of each call. The command "timer" sets a deadline. */
  static final class Recorder extends SimpleStateMachine<String, Integer, Calls> {
    private static final Codec<Calls> STATE = Json.state(Calls.class);
    private final int rules;

    Recorder(int rules) {
      super(new Calls(), STATE);
      this.rules = rules;
    }

    @Override
    public int rulesVersion() {
      return rules;
    }

    @Override
    public Integer apply(String command, Context context) {
      state().deadline = command.equals("timer") ? context.time() : state().deadline;
      state().versions.add(context.rulesVersion());
      return context.rulesVersion();
    }

    @Override
    public Optional<Instant> nextDeadline() {
      return Optional.ofNullable(state().deadline);
    }

    @Override
    public void onDeadline(Context context) {
      state().deadline = null;
      state().versions.add(-context.rulesVersion());
    }

    List<Integer> versions() {
      return List.copyOf(state().versions);
    }
  }

  private final TestCluster<String, Integer, Recorder> cluster =
      new TestCluster<>(() -> new Recorder(1), Codec.STRING, Json.result(Integer.class));

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void theRulesChangeAtOnePlaceOnceAllMembersHaveThem() throws Exception {
    cluster.start(3);
    assertThat(propose(1)).as("a new group starts with its members' rules").isEqualTo(1);

    upgrade(3, 2);
    upgrade(2, 3);
    assertThat(propose(3)).isEqualTo(1);
    upgrade(1, 2);
    awaitRules(2);
    cluster.node(2).propose("timer").block();
    List<Integer> expected =
        cluster.node(2).watch(Recorder::versions).filter(all -> all.contains(-2)).blockFirst();

    assertThat(expected).startsWith(1, 1).endsWith(2, -2);
    upgrade(1, 2);
    assertThat(versions(1)).as("after a replay").isEqualTo(expected);
    cluster.node(3).readIndex().then(cluster.node(3).snapshot()).block();
    upgrade(3, 2);
    assertThat(versions(3)).as("after a restore").isEqualTo(expected);
    assertThat(propose(3)).isEqualTo(2);

    Recorder mirror = new Recorder(2);
    for (Applied<String, ?> call : cluster.node(3).applied(1).take(expected.size()).toIterable()) {
      call.replay(mirror);
    }
    assertThat(mirror.versions()).as("in a mirror of the feed").isEqualTo(expected);
    Applied<String, ?> last = cluster.node(3).applied(1).elementAt(expected.size() - 1).block();
    assertThatThrownBy(() -> last.replay(new Recorder(1))).hasMessageContaining("at least 2");
  }

  @Test
  void aStoppedMemberKeepsTheRulesFromChanging() {
    cluster.start(3);
    propose(1);
    upgrade(1, 2);
    upgrade(2, 2);

    cluster.stop(3);
    assertThat(propose(1)).isEqualTo(1);

    upgrade(3, 1);
    assertThat(propose(3)).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReleaseWithoutTheRulesInForceStopsAndNamesThem(boolean fromSnapshot) {
    cluster.start(3);
    List.of(1, 2, 3).forEach(id -> upgrade(id, 2));
    awaitRules(2);
    cluster
        .node(3)
        .readIndex()
        .then(fromSnapshot ? cluster.node(3).snapshot() : Mono.empty())
        .block();

    assertThatThrownBy(() -> upgrade(3, 1))
        .hasMessageContaining("has the rules version 1 (expected: at least 2, which is in force)");
    assertThat(cluster.stateMachine(3).versions()).doesNotContain(2);
    assertThat(propose(1)).isEqualTo(2);

    upgrade(3, 2);
    assertThat(versions(3)).isEqualTo(versions(1));
  }

  @Test
  void aNewApplicationVersionAloneCanBeRolledBack() {
    AtomicInteger version = new AtomicInteger(2);
    cluster.configure((_, node) -> node.applicationVersion(version.get())).start(3);
    cluster.node(1).statuses().any(status -> status.members().minApplicationVersion() == 2).block();
    propose(1);

    version.set(1);
    List.of(1, 2, 3).forEach(id -> upgrade(id, 1));

    assertThat(propose(3)).isEqualTo(1);
  }

  @Test
  void aUnitTestBuildsItsOwnContext() {
    Recorder machine = new Recorder(2);

    machine.apply("a", new StateMachine.Context(1, 1, Instant.EPOCH, true));
    machine.apply("b", new StateMachine.Context(2, 1, Instant.EPOCH, true, 2));

    assertThat(machine.versions()).containsExactly(0, 2);
  }

  private void upgrade(int id, int rules) {
    cluster.upgrade(id, () -> new Recorder(rules));
  }

  private int propose(int id) {
    return cluster.node(id).propose("call").block();
  }

  private void awaitRules(int version) {
    Awaitility.await().atMost(ClusterFixture.WAIT).until(() -> propose(1) == version);
  }

  private List<Integer> versions(int id) {
    return cluster.node(id).read(Recorder::versions).block();
  }
}
