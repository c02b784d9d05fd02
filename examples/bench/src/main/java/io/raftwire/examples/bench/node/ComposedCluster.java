// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.metrics.MicrometerRecorder;
import io.raftwire.metrics.driver.RaftDriverMetrics;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import reactor.core.publisher.Mono;

/** A service that is composed as core/docs/compose.md shows, with the default settings. */
final class ComposedCluster implements Cluster {

  private static final int SNAPSHOT_INTERVAL = 100_000;

  private final List<Member> members;

  private ComposedCluster(Path directory, List<Integer> ports) {
    Map<MemberId, PeerUrls> founders = new HashMap<>();
    for (int port : ports) {
      founders.put(MemberId.of(founders.size() + 1L), PeerUrls.of(Deployment.url(port)));
    }
    members =
        founders.keySet().stream()
            .map(id -> new Member(id, founders, directory.resolve("member-" + id)))
            .toList();
    members.forEach(member -> member.run().subscribe());
    members.get(0).raft.found(founders).block();
  }

  /** Runs the contender's process; see {@link Cluster#serve}. */
  public static void main(String[] args) {
    Cluster.serve(args, ComposedCluster::new);
  }

  @Override
  public Optional<Proposer> leader(Operation operation) {
    return members.stream()
        .filter(Member::leads)
        .findFirst()
        .map(
            leader ->
                (command, onSuccess, onFailure) ->
                    (operation == Operation.READS ? leader.read() : leader.write(command))
                        .subscribe(count -> onSuccess.run(), onFailure));
  }

  @Override
  public List<Long> applied() {
    return members.stream().map(member -> member.read().block()).toList();
  }

  /** Counts the commands. */
  private static final class Member {

    private final DiskStorage storage;
    private final RaftTransport transport;
    private final RaftDriver raft;
    private final Commands<ByteString, Long> commands;
    private long count;

    Member(MemberId id, Map<MemberId, PeerUrls> founders, Path directory) {
      ClusterId cluster = ClusterId.of("bench", founders);
      storage = DiskStorage.create(directory, id, cluster);
      MeterRegistry registry = Deployment.registry();
      transport =
          RaftHttpTransport.create(
              Deployment.secure(RaftHttpConfig.builder(id, cluster))
                  .recorder(MicrometerRecorder.builder(registry).build())
                  .listenUrls(requireNonNull(founders.get(id)))
                  .electionTimeout(Duration.ofSeconds(1))
                  .snapshotStore(storage.snapshotStore())
                  .build());
      raft = RaftDriver.builder(id, storage).recorder(new RaftDriverMetrics(registry)).build();
      commands = Commands.create(raft, bytes -> bytes);
    }

    Mono<Void> run() {
      Mono<Void> stages =
          Mono.when(
              raft.bind(transport).send(raft.messages()),
              raft.saveWith(storage::save),
              raft.applyBlocking(this::apply),
              raft.snapshotWith(applied -> applied >= SNAPSHOT_INTERVAL, this::snapshot));
      return raft.run(transport, stages);
    }

    private void apply(Committed work) {
      work.snapshot().ifPresent(state -> count = Long.parseLong(state.read().toStringUtf8()));
      commands.in(work).forEach(command -> command.complete(++count));
    }

    private Mono<Void> snapshot(Checkpoint at) {
      String captured = Long.toString(count);
      return storage.createSnapshot(at, file -> Files.writeString(file, captured));
    }

    Mono<Long> write(byte[] command) {
      return commands.propose(ByteString.copyFrom(command));
    }

    Mono<Long> read() {
      return raft.query(() -> count).timeout(Duration.ofSeconds(10));
    }

    boolean leads() {
      return requireNonNull(raft.status().block()).softState().role() == RaftRole.LEADER;
    }
  }
}
