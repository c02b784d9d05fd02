// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.growth;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.RaftTransport;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.driver.ClusterChanges;
import io.raftwire.raft.driver.ClusterMembers;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A member that is composed from a driver, and that takes one snapshot on request. */
final class ComposedService implements Service {

  private final Settings settings;
  private final CountingState state;
  private final DiskStorage storage;
  private final RaftTransport transport;
  private final RaftDriver raft;
  private final Commands<ByteString, Long> commands;
  private final AtomicBoolean snapshotDue = new AtomicBoolean();
  private final CompletableFuture<Void> snapshotTaken = new CompletableFuture<>();

  ComposedService(Settings settings) {
    this.settings = settings;
    state = settings.state();
    ClusterId cluster = ClusterId.of("growth", settings.founders());
    storage = DiskStorage.create(settings.directory(), settings.id(), cluster);
    transport =
        RaftHttpTransport.create(
            RaftHttpConfig.builder(settings.id(), cluster)
                .listenUrls(settings.urls())
                .electionTimeout(Duration.ofSeconds(1))
                .snapshotStore(storage.snapshotStore())
                .build());
    raft = RaftDriver.builder(settings.id(), storage).snapshotCatchUpEntries(0).build();
    commands = Commands.create(raft, bytes -> bytes, TIMEOUT);
  }

  @Override
  public Settings settings() {
    return settings;
  }

  @Override
  public Mono<Void> start() {
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport).send(raft.messages()),
            raft.saveWith(storage::save),
            raft.applyBlocking(this::apply),
            raft.snapshotWith(applied -> snapshotDue.getAndSet(false), this::takeSnapshot));
    return Mono.fromRunnable(() -> raft.run(transport, stages).subscribe())
        .then(roundTrip())
        .then();
  }

  private void apply(Committed work) throws IOException {
    if (work.snapshot().isPresent()) {
      state.restore(work.snapshot().get().open());
    }
    commands.in(work).forEach(command -> command.complete(state.increment()));
  }

  private Mono<Void> takeSnapshot(Checkpoint at) {
    long captured = state.count();
    return storage
        .createSnapshot(at, file -> state.write(file, captured))
        .doOnError(snapshotTaken::completeExceptionally)
        .doOnSuccess(snapshotTaken::complete);
  }

  @Override
  public Mono<Void> found() {
    return raft.found(settings.founders());
  }

  @Override
  public Mono<Void> stop() {
    return raft.close();
  }

  @Override
  public boolean leads() {
    return requireNonNull(raft.status().block()).softState().role() == RaftRole.LEADER;
  }

  @Override
  public Mono<Long> propose() {
    return commands.propose(CountingState.COMMAND);
  }

  @Override
  public Mono<Long> query() {
    return raft.query(state::count);
  }

  @Override
  public Mono<?> roundTrip() {
    return raft.status();
  }

  @Override
  public Flux<?> statuses() {
    return raft.statuses();
  }

  Flux<ClusterMembers> members() {
    return raft.members();
  }

  @Override
  public Mono<Void> addLearner(MemberId id, PeerUrls urls) {
    return raft.proposeConfChange(ClusterChanges.addLearner(id, urls))
        .then(await(members -> members.learners().contains(id)));
  }

  @Override
  public Mono<Void> remove(MemberId id) {
    return raft.proposeConfChange(ClusterChanges.remove(id))
        .then(await(members -> members.isRemoved(id)));
  }

  private Mono<Void> await(Predicate<ClusterMembers> condition) {
    return members().any(condition).then();
  }

  @Override
  public Mono<Void> snapshot() {
    return propose().doFirst(() -> snapshotDue.set(true)).then(Mono.fromFuture(snapshotTaken));
  }
}
