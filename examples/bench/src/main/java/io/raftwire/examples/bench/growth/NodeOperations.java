// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static io.raftwire.examples.bench.growth.ServiceOperations.expect;
import static io.raftwire.examples.bench.growth.ServiceOperations.follow;

import io.raftwire.examples.bench.growth.CountingState.Padding;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** The operations of a node and of a composed service. */
final class NodeOperations {

  private static final ServiceOperations<NodeService> NODE =
      new ServiceOperations<>("node", NodeService::new);
  private static final ServiceOperations<ComposedService> COMPOSED =
      new ServiceOperations<>("composed", ComposedService::new);

  static final List<Operation> ALL =
      Stream.of(NODE.rows(), nodeOnly(), COMPOSED.rows(), composedOnly())
          .flatMap(List::stream)
          .toList();

  private NodeOperations() {}

  private static List<Operation> nodeOnly() {
    return List.of(
        NODE.row("watchers", "watchers", 7_000, 1, NodeOperations::watchers),
        NODE.row("applied", "subscribers", 7_000, 1, NodeOperations::applied),
        NODE.row("applied-from", "subscribers", 7_000, 1, NodeOperations::appliedFrom),
        NODE.row("termination", "subscribers", 7_000, 1, NodeOperations::termination),
        NODE.row("cluster-status", "requests", 7_000, 1, NodeOperations::clusterStatus),
        NODE.row("snapshot-requests", "requests", 7_000, 1, NodeOperations::snapshotRequests),
        NODE.bySnapshotFiles("files-take", NODE::takeSnapshot),
        NODE.bySnapshotFiles("files-send", NODE::sendSnapshot),
        NODE.bySnapshotFiles("files-restore", NODE::restoreSnapshot),
        NODE.bySnapshotSize("backup", backup(Padding::ofMebibytes)),
        NODE.bySnapshotFiles("files-backup", backup(Padding::ofFiles)));
  }

  private static List<Operation> composedOnly() {
    return List.of(
        COMPOSED.row(
            "members", "subscribers", 7_000, 1, COMPOSED.subscribers(ComposedService::members)));
  }

  private static void watchers(Deployment<NodeService> cluster, int size, Trial trial)
      throws Exception {
    NodeService leader = cluster.leader();
    follow(() -> leader.node().watch(CountingState::count), 1, leader.propose(), 1, size, trial);
  }

  private static void applied(Deployment<NodeService> cluster, int size, Trial trial)
      throws Exception {
    NodeService leader = cluster.leader();
    follow(leader.node()::applied, 0, leader.propose(), 1, size, trial);
  }

  private static void appliedFrom(Deployment<NodeService> cluster, int size, Trial trial)
      throws Exception {
    NodeService leader = cluster.leader();
    leader.propose().block();
    follow(() -> leader.node().applied(1), 1, leader.propose(), 1, size, trial);
  }

  private static void termination(Deployment<NodeService> cluster, int size, Trial trial)
      throws Exception {
    NodeService leader = cluster.leader();
    Mono<Boolean> terminated = leader.node().onTermination().thenReturn(true);
    follow(() -> terminated, 0, Mono.empty(), 0, size, trial);
    follow(() -> terminated, 0, leader.stop(), 1, size, trial);
  }

  private static void clusterStatus(Deployment<NodeService> cluster, int size, Trial trial)
      throws Exception {
    follow(cluster.leader().node()::clusterStatus, 1, Mono.empty(), 0, size, trial);
  }

  private static void snapshotRequests(Deployment<NodeService> cluster, int size, Trial trial)
      throws Exception {
    NodeService leader = cluster.leader();
    leader.propose().block();
    follow(leader.node()::snapshot, 1, Mono.empty(), 0, size, trial);
  }

  private static ServiceOperations.Scenario<NodeService> backup(IntFunction<Padding> padding) {
    return (cluster, size, trial) -> {
      NodeService leader = cluster.leader();
      Path file = trial.directory().resolve("backup");
      leader.propose().block();
      trial.time(() -> leader.node().backup(file).block());
      long bytes = padding.apply(size).bytes();
      expect(bytes, Math.min(bytes, Files.size(file)));
    };
  }
}
