// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.faults;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.RaftTransport;
import io.raftwire.TransportFactory;
import io.raftwire.TransportRecorder;
import io.raftwire.raft.Checkpoint;
import io.raftwire.raft.MemoryStorage;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.driver.Command;
import io.raftwire.raft.driver.Commands;
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The service as the guide composes it from a {@link RaftDriver}. The stages run on the simulated
 * threads that a node uses for the same work, so a fault of a thread means the same for both. The
 * log is a {@link MemoryStorage}, because a {@code DiskStorage} has real threads.
 */
final class ComposedService implements Service, DriverRecorder {

  // About as many ordinary commands as fill the log of the node.
  private static final int SNAPSHOT_COMMANDS = 160;

  private final FaultCluster cluster;
  private final MemberId id;
  private MemoryStorage storage = new MemoryStorage();
  private SimulatedProcess process;
  private RaftDriver raft;
  private Commands<ByteString, Long> commands;
  private RaftStatus status;
  private Checkpoint applied;
  private long count;

  ComposedService(FaultCluster cluster, MemberId id) {
    this.cluster = cluster;
    this.id = id;
  }

  @Override
  public Mono<Void> run(SimulatedProcess process, TransportFactory transports) {
    this.process = process;
    status = null;
    count = 0;
    RaftTransport transport =
        transports.create(
            new TransportFactory.Context(
                id,
                ClusterId.of("faults", cluster.founders),
                cluster.founders.get(id),
                (snapshot, body) -> body.doOnNext(ByteBuf::release).count(),
                TransportRecorder.noop(),
                16 << 20,
                null,
                FaultCluster.ELECTION_TIMEOUT));
    raft =
        RaftDriver.builder(id, storage)
            .tickInterval(FaultCluster.TICK)
            .config(settings -> settings.electionJitter(process.random()::nextInt))
            .snapshotCatchUpEntries(CATCH_UP_ENTRIES)
            .scheduler(process.scheduler(Pool.RAFT))
            .recorder(this)
            .build();
    commands = Commands.create(raft, bytes -> bytes, FaultCluster.REQUEST_TIMEOUT);
    Scheduler saver = process.scheduler(Pool.LOG);
    Scheduler applier = process.scheduler(Pool.APPLY);
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport).send(raft.messages()),
            raft.saveWith(write -> storage.save(write).subscribeOn(saver)),
            raft.applyWith(
                work ->
                    Mono.fromCallable(() -> apply(work))
                        .subscribeOn(applier)
                        // A further task starts only when the time of the commands has passed.
                        .publishOn(applier)
                        .then()),
            raft.snapshotWith(since -> since >= SNAPSHOT_COMMANDS, this::snapshot));
    return Flux.concatDelayError(transport.start().then(stages), raft.stop(), transport.stop())
        .then();
  }

  private long apply(Committed work) {
    if (work.snapshot().isPresent()) {
      count = Long.parseLong(work.snapshot().get().read().toStringUtf8().strip());
    }
    for (Command<ByteString, Long> command : commands.in(work)) {
      process.spend(cluster.commandNanos);
      command.complete(++count);
    }
    applied = work.checkpoint();
    return count;
  }

  @Override
  public Mono<Void> found() {
    return raft.found(cluster.founders);
  }

  @Override
  public Mono<Void> write(String command) {
    return commands.propose(ByteString.copyFromUtf8(command)).then();
  }

  @Override
  public Mono<Long> read() {
    return raft.query(() -> count);
  }

  // The snapshot stage runs only after a call of apply. A query also runs between two calls.
  @Override
  public Mono<Void> snapshot() {
    return raft.query(() -> snapshot(applied)).flatMap(write -> write);
  }

  private Mono<Void> snapshot(Checkpoint at) {
    return storage.createSnapshot(at, ByteString.copyFromUtf8(cluster.snapshotOf(count)));
  }

  @Override
  public void status(DriverStatus latest) {
    status = latest.raft();
  }

  @Override
  public boolean leads() {
    return status != null && status.softState().role() == RaftRole.LEADER;
  }

  @Override
  public long term() {
    return status == null ? 0 : status.term();
  }

  @Override
  public Mono<Void> stop() {
    return raft.transferLeadership().then(raft.stop());
  }

  @Override
  public void release() {}

  @Override
  public Runnable copyStorage() {
    MemoryStorage copy = new MemoryStorage();
    storage.snapshot().filter(s -> s.getMetadata().getIndex() > 0).ifPresent(copy::applySnapshot);
    copy.append(storage.entries(copy.firstIndex(), storage.lastIndex() + 1, Long.MAX_VALUE));
    copy.setHardState(storage.hardState());
    return () -> storage = copy;
  }

  @Override
  public void emptyStorage() {
    storage = new MemoryStorage();
  }
}
