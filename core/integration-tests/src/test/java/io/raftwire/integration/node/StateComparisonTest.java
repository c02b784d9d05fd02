// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.integration.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftwire.MemberId;
import io.raftwire.integration.testkit.ClusterFixture;
import io.raftwire.integration.testkit.Sum;
import io.raftwire.json.Json;
import io.raftwire.raft.CompactedException;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.CommandRejectedException;
import io.raftwire.raft.client.ReadConsistency;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.client.StateDigest;
import io.raftwire.raft.node.NodeStatus.Condition;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.SimpleStateMachine;
import io.raftwire.raft.node.StateComparison;
import io.raftwire.raft.node.StateComparison.Outcome;
import io.raftwire.raft.node.StateMachine;
import io.raftwire.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/** Members whose JSON states differ, for the causes that services really have. */
@Timeout(180)
class StateComparisonTest {

  static final class Ledger {
    long balance;
    Map<String, Integer> waiting = new HashMap<>();
    List<String> taken = new ArrayList<>();
  }

  static class Service extends SimpleStateMachine<String, String, Ledger> {
    private static final Codec<Ledger> STATE = Json.state(Ledger.class);
    private final BiConsumer<Ledger, String> logic;
    private long lastPosition;

    Service(BiConsumer<Ledger, String> logic) {
      super(new Ledger(), STATE);
      this.logic = logic;
    }

    @Override
    public String apply(String command, Context context) {
      lastPosition = context.position();
      logic.accept(state(), command);
      return "balance " + state().balance;
    }

    Ledger ledger() {
      return state();
    }
  }

  private TestCluster<String, String, Service> cluster;

  @AfterEach
  void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  private static Service bank(long fee) {
    return new Service((ledger, amount) -> ledger.balance += Long.parseLong(amount) - fee);
  }

  private static Service jobs() {
    return new Service(
        (ledger, command) -> {
          if (command.equals("take")) {
            String any = ledger.waiting.keySet().iterator().next();
            ledger.waiting.remove(any);
            ledger.taken.add(any);
          } else {
            ledger.waiting.put(command, 1);
          }
        });
  }

  @Test
  void aCarelessReleaseStopsAtItsFirstMemberAndARollbackRepairsIt(@TempDir Path files) {
    start(() -> bank(1), "100", "100");

    assertThatThrownBy(() -> cluster.upgrade(3, () -> bank(2))).hasMessageContaining("differs");

    RaftNode<String, String, Service> wrong = cluster.node(3);
    assertRefused(wrong.read(service -> service.ledger().balance));
    assertRefused(wrong.read(ReadConsistency.STALE, service -> service.ledger().balance));
    assertRefused(wrong.watch(service -> service.ledger().balance).next());
    assertRefused(wrong.applied().next());
    assertRefused(wrong.applied(1).next());
    assertRefused(wrong.propose("5"));
    assertRefused(wrong.snapshot());
    assertRefused(wrong.backup(files.resolve("backup")));
    assertThat(propose(1, "100")).isEqualTo("balance 297");

    cluster.upgrade(3, () -> bank(1));
    assertThat(balance(3)).isEqualTo(297);
  }

  @Test
  void aMemberThatDiffersStillVotes() {
    start(() -> bank(1), "100");
    assertThatThrownBy(() -> cluster.upgrade(3, () -> bank(2))).hasMessageContaining("differs");

    cluster.kill(2);

    assertThat(propose(1, "100")).isEqualTo("balance 198");
    assertThat(cluster.node(3).status().condition()).isEqualTo(Condition.STATE_DIFFERS);
  }

  @Test
  void aRestartWithoutTheOthersDoesNotHideADifference() {
    start(() -> bank(1), "100");
    assertThatThrownBy(() -> cluster.upgrade(3, () -> bank(2))).hasMessageContaining("differs");
    cluster.kill(1);
    cluster.kill(2);

    cluster.kill(3);
    cluster.restart(3);

    assertRefused(cluster.node(3).read(ReadConsistency.STALE, service -> service.ledger().balance));
  }

  @Test
  void aReplayIsCheckedAgainstHistoryIfAllRestartAtOnceUntilAnOperatorAcceptsIt() {
    AtomicLong fee = new AtomicLong(1);
    start(() -> bank(fee.get()), "100", "100");
    long agreed = awaitAgreementOnAllWrites();
    all().forEach(cluster::stop);

    fee.set(2);
    all().forEach(cluster::restart);

    all().forEach(id -> await(id, Outcome.DIFFERS));
    assertThat(comparison(1).agreedPosition()).isEqualTo(agreed);

    cluster.node(2).acceptState().retryWhen(RETRIES).block();
    all().forEach(id -> await(id, Outcome.AGREED));
    assertThat(propose(3, "2")).isEqualTo("balance 196");
    cluster.upgrade(1, () -> bank(2));
  }

  @Test
  @Tag("long")
  void aRestoreIsCheckedAgainstHistory() {
    start(() -> bank(1), "100");
    awaitAgreementOnAllWrites();
    all().forEach(id -> cluster.node(id).read(service -> service.ledger().balance++).block());
    all().forEach(id -> cluster.node(id).snapshot().block());

    all().forEach(cluster::stop);
    all().forEach(cluster::restart);

    all().forEach(id -> await(id, Outcome.DIFFERS));
  }

  @Test
  @Tag("long")
  void theOrderOfAHashMapAfterARestoreIsFoundOnceApplyDependsOnIt() throws IOException {
    start(StateComparisonTest::jobs, "job-7", "job-8", "job-9");
    cluster.node(3).readIndex().then(cluster.node(3).snapshot()).block();
    cluster.upgrade(3, StateComparisonTest::jobs);
    IntStream.range(10, 40).forEach(job -> propose(1, "job-" + job));
    awaitAgreementOnAllWrites();

    propose(1, "take");

    await(3, Outcome.DIFFERS);
    assertThat(comparison(1).needsOperator()).isFalse();
    assertThat(comparedState(3)).contains("\"taken\":[\"job-9\"]");
    assertThat(comparedState(1)).contains("\"taken\":[\"job-10\"]");
  }

  @Test
  void aLeaderWhoseQueryHasChangedItsStateResignsAndFailsItsWatches() {
    start(StateComparisonTest::jobs, "job-1");
    int leader = cluster.leader();
    RaftNode<String, String, Service> node = cluster.node(leader);
    CompletableFuture<Long> watched =
        node.watch(service -> service.ledger().balance).last().toFuture();

    node.read(service -> service.ledger().waiting.computeIfAbsent("job-2", _ -> 0)).block();
    propose(leader, "job-3");

    await(leader, Outcome.DIFFERS);
    assertRefused(Mono.fromFuture(watched));
    assertThat(cluster.leader()).isNotEqualTo(leader);
  }

  @Test
  @Tag("long")
  void aMemberWithAnotherLocaleIsFoundAndRebuilt() {
    Function<Locale, Service> in =
        locale -> new Service((ledger, name) -> ledger.taken.add(name.toLowerCase(locale)));
    start(() -> in.apply(Locale.ROOT));
    cluster.upgrade(3, () -> in.apply(Locale.of("tr")));

    propose(1, "TITLE");
    await(3, Outcome.DIFFERS);

    cluster.stop(3);
    ClusterFixture.change(cluster.node(1).membership().remove(MemberId.of(3))).block();
    await(cluster.join(), Outcome.AGREED);
  }

  @Test
  @Tag("long")
  void withoutAMajorityAllServeAndRaiseTheAlarmUntilOneStateIsAccepted() {
    start(() -> new Service((ledger, _) -> ledger.taken.add(UUID.randomUUID().toString())), "a");

    all().forEach(id -> await(id, Outcome.NO_MAJORITY));
    all().forEach(id -> assertThat(balance(id)).isZero());

    cluster.node(1).acceptState().retryWhen(RETRIES).block();
    await(1, Outcome.AGREED);
    await(2, Outcome.DIFFERS);
    await(3, Outcome.DIFFERS);
    // A replay would give the new member yet another state, so it must get a snapshot.
    awaitDiscardedLog(1);
    await(cluster.join(), Outcome.AGREED);
  }

  @Test
  @Tag("long")
  void acceptingTheMajoritysStateLetsAMemberBeRebuiltThatAReplayWouldSpoil() {
    AtomicLong fee = new AtomicLong(1);
    start(() -> bank(fee.get()), "100");
    fee.set(2);

    cluster.node(1).acceptState().retryWhen(RETRIES).block();
    all().forEach(this::awaitDiscardedLog);

    int joined = cluster.join();
    await(joined, Outcome.AGREED);
    assertThat(balance(joined)).isEqualTo(99);
  }

  @Test
  @Tag("long")
  void aDigestThatFailsIsReportedAndDoesNotEndTheComparisons() {
    Supplier<Service> failing =
        () ->
            new Service((ledger, _) -> ledger.balance++) {
              @Override
              public Optional<StateDigest> stateDigest() throws IOException {
                if (ledger().balance % 2 == 0) {
                  throw new IOException("not now");
                }
                return super.stateDigest();
              }
            };
    start(failing, "a");
    all().forEach(id -> await(id, Outcome.AGREED));

    propose(1, "b");
    all().forEach(id -> await(id, Outcome.NO_DIGEST));

    propose(1, "c");
    all().forEach(id -> await(id, Outcome.AGREED));
  }

  @Test
  void aRejectionThatChangesTheStateOnAllMembersIsNoAlarm() {
    Supplier<Service> sloppy =
        () ->
            new Service(
                (ledger, command) -> {
                  ledger.balance++;
                  if (command.equals("bad")) {
                    throw new CommandRejectedException("bad");
                  }
                });
    start(sloppy, "good");
    awaitAgreementOnAllWrites();
    assertThatThrownBy(() -> propose(3, "bad")).isInstanceOf(CommandRejectedException.class);
    cluster.node(3).snapshot().block();

    cluster.upgrade(3, sloppy);

    assertThat(balance(3)).isEqualTo(2);
  }

  @Test
  void aStateMachineWithoutADigestSaysSoAndWritesNoComparison() {
    try (var plain =
        new TestCluster<>(() -> Sum.of(Sum.Kind.MEMORY), Codec.LONG, Codec.LONG).start(1)) {
      plain.node(1).propose(1L).block();

      assertThat(plain.node(1).status().comparison().outcome()).isEqualTo(Outcome.NO_DIGEST);
      assertThatThrownBy(() -> plain.node(1).acceptState().block())
          .hasMessageContaining("no digest");
    }
  }

  static final class Timers {
    TreeSet<String> byLength = new TreeSet<>(Comparator.comparingInt(String::length));
  }

  @Test
  void aStateThatItsCodecRefusesFailsTheStart() {
    Supplier<StateMachine<String, String>> machines =
        () ->
            new SimpleStateMachine<String, String, Timers>(new Timers(), Json.state(Timers.class)) {
              @Override
              public String apply(String command, Context context) {
                return command;
              }
            };
    try (var refused = new TestCluster<>(machines, Codec.STRING, Codec.STRING)) {
      assertThatThrownBy(() -> refused.start(1))
          .hasMessageContainingAll("initial state", "state.byLength", "comparator");
    }
  }

  private static final Retry RETRIES =
      Retry.fixedDelay(1000, Duration.ofMillis(20))
          .filter(
              e ->
                  e instanceof RequestException failure
                      && failure.reason() != RequestException.Reason.REJECTED);

  private void start(Supplier<Service> machines, String... commands) {
    cluster = new TestCluster<>(machines, Codec.STRING, Codec.STRING).start(3);
    Stream.of(commands).forEach(command -> propose(1, command));
  }

  private static List<Integer> all() {
    return List.of(1, 2, 3);
  }

  private String propose(int id, String command) {
    return cluster.node(id).propose(command).block();
  }

  private long balance(int id) {
    return cluster.node(id).read(service -> service.ledger().balance).block();
  }

  private StateComparison comparison(int id) {
    return cluster.node(id).status().comparison();
  }

  private void await(int id, Outcome outcome) {
    Awaitility.await()
        .atMost(ClusterFixture.WAIT)
        .until(() -> comparison(id), now -> now.outcome() == outcome);
  }

  private void awaitDiscardedLog(int id) {
    Mono<Boolean> isGone =
        cluster
            .node(id)
            .log()
            .read(1, 1)
            .thenReturn(false)
            .onErrorReturn(CompactedException.class, true);
    Awaitility.await().atMost(ClusterFixture.WAIT).until(isGone::block);
  }

  private long awaitAgreementOnAllWrites() {
    long written = cluster.node(1).read(service -> service.lastPosition).block();
    for (int id : all()) {
      Awaitility.await()
          .atMost(ClusterFixture.WAIT)
          .until(() -> comparison(id).agreedPosition() > written);
    }
    return comparison(1).agreedPosition();
  }

  private String comparedState(int id) throws IOException {
    Callable<Optional<Path>> find =
        () -> {
          try (Stream<Path> files = Files.walk(cluster.directory(id).resolve("snapshots"))) {
            return files
                .filter(file -> file.endsWith("compared-state") && file.toFile().length() > 0)
                .findAny();
          }
        };
    return Files.readString(Awaitility.await().until(find, Optional::isPresent).orElseThrow());
  }

  private static void assertRefused(Mono<?> request) {
    assertThatThrownBy(request::block)
        .isInstanceOfSatisfying(
            RequestException.class,
            refusal -> {
              assertThat(refusal.reason()).isEqualTo(RequestException.Reason.NOT_RUNNING);
              assertThat(refusal.isIndeterminate()).isFalse();
            })
        .hasMessageContainingAll("serves nothing", "differs");
  }
}
