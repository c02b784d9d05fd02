// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.internal.scenario;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftwire.raft.client.RequestException;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.model.Application;
import io.raftwire.simulation.internal.model.Cluster;
import io.raftwire.simulation.internal.model.Group;
import io.raftwire.simulation.internal.model.HostIncarnation;
import io.raftwire.simulation.internal.model.Machine;
import io.raftwire.simulation.internal.model.NodeInstance;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three simulated nodes or hosts with the default maxLogBytes, on volumes of 400 KB. The simulator
 * reports a violation if a member stops, or loses a command.
 */
@Tag("long")
class DiskSpaceTest {
  private static final int CAPACITY = 400_000;
  private static final int PADDING = 4000;

  private final SimulationLoop loop = new SimulationLoop(1, null);
  private @Nullable Group started;
  private @Nullable Workload clients;
  private @Nullable HostDriver hosts;

  @ParameterizedTest(name = "hosts: {0}")
  @ValueSource(booleans = {false, true})
  void theLogIsCompactedBeforeTheVolumeIsFull(boolean hosted) {
    Group group = start(hosted);
    // Neither a dead follower nor the smaller volume of another one holds up the writes.
    List<Machine> followers = followers(group);
    followers.get(0).downUntil = Long.MAX_VALUE;
    followers.get(0).crash(false);
    followers.get(1).disk.capacity = CAPACITY / 2;
    NodeInstance leader = group.leaders().get(0);
    long before = leader.raft().status().appliedIndex();

    int commands = 2 * CAPACITY / PADDING;
    for (int i = 0; i < commands; i++) {
      workload().proposePadded(leader, PADDING);
      loop.run(group.cluster.timeouts(1) / 4);
    }

    assertThat(leader.raft().status().appliedIndex()).isGreaterThanOrEqualTo(before + commands);
    group.cluster.heal();
    SmallVolumes.awaitWrites(group, workload());
  }

  @ParameterizedTest(name = "hosts: {0}")
  @ValueSource(booleans = {false, true})
  void commandsAreRefusedWhileTheLogCannotBeCompacted(boolean hosted) {
    Group group = start(hosted);
    SmallVolumes.hangSnapshots(group.cluster);

    SmallVolumes.fill(group, workload());

    assertAllRefuse(group);
    NodeInstance successor = requireNonNull(group.node(followers(group).get(0)));
    new OperatorCommand(
            group.cluster,
            "transferLeadership",
            via -> successor.raft().membership().transferLeadership(successor.id))
        .start();
    group.cluster.await(() -> "no transfer", () -> successor.raft().status().readyToLead());
    SmallVolumes.awaitReads(group, workload());
    group.cluster.heal();
    SmallVolumes.awaitWrites(group, workload());
  }

  @Test
  void aMemberThatKeepsRefusingLargeCommandsIsNotReady() {
    Group group = start(false);
    SmallVolumes.hangSnapshots(group.cluster);

    for (int i = 0; i < 40; i++) {
      workload().proposePadded(group.leaders().get(0), 5 * PADDING);
      loop.run(group.cluster.timeouts(1) / 2);
    }

    assertAllRefuse(group);
  }

  @ParameterizedTest(name = "hosts: {0}")
  @ValueSource(booleans = {false, true})
  void aLeaderWithSpaceRefusesIfItsQuorumHasNone(boolean hosted) {
    Group group = start(hosted);
    List<Machine> followers = followers(group);

    followers.forEach(DiskSpaceTest::fillToTheLastByte);
    loop.run(group.cluster.timeouts(3));
    // The read wakes a quiescent group.
    SmallVolumes.awaitReads(group, workload());

    assertAllRefuse(group);
    followers.forEach(host -> host.disk.foreignBytes = 0);
    SmallVolumes.awaitWrites(group, workload());
  }

  @ParameterizedTest(name = "hosts: {0}")
  @ValueSource(booleans = {false, true})
  void aDeadlineWaitsWhileCommandsAreRefused(boolean hosted) {
    Group group = start(hosted);
    NodeInstance leader = group.leaders().get(0);
    long millis = group.cluster.timeouts(12) / 1_000_000;
    while (group.nextDeadline.isEmpty()) {
      workload().write(leader, Application.timer(loop.random, millis));
      loop.run(group.cluster.timeouts(1));
    }
    List<Machine> followers = followers(group);
    followers.forEach(DiskSpaceTest::fillToTheLastByte);
    loop.run(group.cluster.timeouts(3));
    SmallVolumes.awaitReads(group, workload());
    long term = leader.raft().status().term();

    loop.run(group.cluster.timeouts(40));

    assertThat(leader.raft().status().term()).isEqualTo(term);
    assertThat(leader.leads()).isTrue();
    assertThat(group.nextDeadline).isPresent();
    assertThat(leader.raft())
        .asString()
        .contains("last index " + leader.raft().status().commitIndex() + ",");
    followers.forEach(host -> host.disk.foreignBytes = 0);
    group.cluster.await(() -> "the deadline does not fire", () -> group.nextDeadline.isEmpty());
  }

  @Test
  void aFollowerWithoutSpaceIsNotSentTheSameCommandsWithEachHeartbeat() {
    Group group = start(false);
    NodeInstance leader = group.leaders().get(0);
    Machine full = followers(group).get(0);
    // Otherwise the leader could compact its log, and send a snapshot instead of the commands.
    leader.host.disk.capacity = 100L * CAPACITY;
    fillToTheLastByte(full);
    loop.run(group.cluster.timeouts(3));
    for (int i = 0; i < 10; i++) {
      workload().proposePadded(leader, PADDING);
      loop.run(group.cluster.timeouts(1));
    }
    Map<Long, Integer> sends = new HashMap<>();
    group.onSend =
        (sender, message) ->
            message
                .getEntriesList()
                .forEach(entry -> sends.merge(entry.getIndex(), 1, Integer::sum));

    loop.run(group.cluster.timeouts(30));

    assertThat(sends.values())
        .isNotEmpty()
        .allSatisfy(count -> assertThat(count).isLessThanOrEqualTo(11));
    full.disk.foreignBytes = 0;
    SmallVolumes.awaitWrites(group, workload());
  }

  @ParameterizedTest(name = "hosts: {0}")
  @ValueSource(booleans = {false, true})
  void aLeaderWithoutSpaceTransfersTheLeadership(boolean hosted) {
    Group group = start(hosted);
    NodeInstance leader = group.leaders().get(0);
    NodeInstance follower = requireNonNull(group.node(followers(group).get(0)));

    fillToTheLastByte(leader.host);
    List<NodeInstance> served = new ArrayList<>();
    group.cluster.await(
        () -> "the members with space do not serve",
        () -> {
          workload().propose(follower, () -> served.add(follower));
          return served.size() > 10;
        });

    assertThat(leader.running).isTrue();
    assertThat(leader.raft().status().isLeader()).isFalse();
    assertThat(leader.raft().status().ready()).isFalse();
  }

  @ParameterizedTest(name = "hosts: {0}")
  @ValueSource(booleans = {false, true})
  void membersRestartOnVolumesThatAnotherProcessHasFilled(boolean hosted) {
    Group group = start(hosted);
    // The first time, the members run, and give up a part of their ballast.
    group.cluster.hosts.forEach(DiskSpaceTest::fillToTheLastByte);
    loop.run(group.cluster.timeouts(3));

    for (Machine host : group.cluster.hosts) {
      host.crash(false);
      fillToTheLastByte(host);
    }

    SmallVolumes.awaitReads(group, workload());
    group.cluster.await(
        () -> "not all restart", () -> group.up().stream().filter(up -> up.running).count() == 3);
    loop.run(group.cluster.timeouts(3));
    assertAllRefuse(group);
    group.cluster.hosts.forEach(host -> host.disk.foreignBytes = 0);
    SmallVolumes.awaitWrites(group, workload());
  }

  @Test
  void aQuiescentReplicaFollowsTheFreeSpaceOfItsHost() {
    Group group = start(true);
    requireNonNull(hosts).awaitSleep();
    Machine full = followers(group).get(0);
    NodeInstance replica = requireNonNull(group.node(full));

    fillToTheLastByte(full);
    loop.run(group.cluster.timeouts(2));
    assertThat(replica.raft().status().ready()).isFalse();

    full.disk.foreignBytes = 0;
    loop.run(group.cluster.timeouts(2));
    assertThat(replica.raft().status().ready()).isTrue();
  }

  @Test
  void hostsWithoutSpaceAreNotReadyButDeleteAGroup() {
    Group group = start(true);
    HostDriver driver = requireNonNull(hosts);
    driver.awaitSleep();

    group.cluster.hosts.forEach(DiskSpaceTest::fillToTheLastByte);
    loop.run(group.cluster.timeouts(2));

    assertThat(group.cluster.up()).noneMatch(host -> ((HostIncarnation) host).raft.isReady());
    driver.operator.delete(group);
    group.cluster.await(
        () -> "the group is not deleted", () -> group.deleted && group.up().isEmpty());
  }

  private void assertAllRefuse(Group group) {
    loop.run(group.cluster.timeouts(1));
    List<Throwable> errors = new ArrayList<>();
    for (NodeInstance node : group.up()) {
      assertThat(node.raft().status().ready()).as("%s is ready", node).isFalse();
      node.raft().propose(ByteString.copyFrom(new byte[8])).subscribe(null, errors::add);
    }
    loop.run(group.cluster.timeouts(1));
    assertThat(errors)
        .hasSize(3)
        .allSatisfy(
            error ->
                assertThat(error)
                    .hasMessageContaining("enlarge the volume")
                    .isInstanceOfSatisfying(
                        RequestException.class,
                        refusal -> {
                          assertThat(refusal.reason())
                              .isEqualTo(RequestException.Reason.OVERLOADED);
                          assertThat(refusal.isIndeterminate()).isFalse();
                        }));
  }

  private static void fillToTheLastByte(Machine host) {
    host.disk.foreignBytes += host.disk.free();
  }

  private static List<Machine> followers(Group group) {
    return group.up().stream().filter(node -> !node.leads()).map(node -> node.host).toList();
  }

  private Workload workload() {
    return requireNonNull(clients);
  }

  private Group start(boolean hosted) {
    RunSettings settings = hosted ? RunSettings.forHosts(loop) : new RunSettings(loop, true);
    settings.size = 3;
    settings.heartbeat = 100_000_000;
    settings.electionTimeout = 5 * settings.heartbeat;
    settings.requestTimeout = 7 * settings.electionTimeout;
    settings.networkLatency = settings.heartbeat / 100;
    settings.threadLatency = settings.heartbeat / 1000;
    settings.diskLatency = settings.heartbeat / 100;
    settings.applyLatency = settings.heartbeat / 100;
    settings.snapshotLatency = settings.heartbeat / 10;
    settings.laneCapacity = 4096;
    settings.maxCommandBytes = 4 << 20;
    settings.memoryBytes = 64 << 20;
    settings.snapshotCount = 100_000;
    settings.snapshotCatchUpEntries = 5000;
    settings.maxLogBytes = 2L << 30;
    settings.retainedRequestIds = 30;
    settings.restoreFailure = 0;
    settings.priorities = false;
    settings.versions = false;
    settings.quiescence = true;
    settings.balanceLeaders = false;

    Group group;
    if (hosted) {
      HostDriver driver = new HostDriver(loop, settings);
      hosts = driver;
      HostDriver.Hosted created = driver.create(0, driver.cluster.hosts);
      group = created.group();
      clients = created.workload();
    } else {
      Cluster cluster = new Cluster(loop, settings, false);
      group = new Group(cluster, 0, Application.builtIn(loop.random), cluster.hosts);
      clients = new Workload(group);
      cluster.supervise();
      OperatorCommand.found(cluster, () -> !cluster.isReady() && started == null);
    }
    group.cluster.hosts.forEach(host -> host.disk.capacity = CAPACITY);
    group.cluster.heal();
    group.cluster.await(
        () -> "the group does not form", () -> group.up().size() == 3 && group.cluster.isSettled());
    started = group;
    // This seals the first segment, whose preallocated space a member could otherwise give up.
    for (int i = 0; i < 3; i++) {
      workload().proposePadded(group.up().get(i), PADDING);
    }
    loop.run(group.cluster.timeouts(1));
    SmallVolumes.awaitWrites(group, workload());
    return group;
  }

  @AfterEach
  void check() throws IOException {
    if (started != null) {
      started.cluster.close();
    }
    loop.report().assertNoViolations();
  }
}
