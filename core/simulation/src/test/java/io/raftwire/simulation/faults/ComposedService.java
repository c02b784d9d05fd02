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
import io.raftwire.raft.driver.Committed;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.driver.RequestDroppedException;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.raftpb.Entry;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * The service as the guide composes it from a {@link RaftDriver}. The stages run on the simulated
 * threads that a node uses for the same work, so a fault of a thread means the same for both. The
 * log is a {@link MemoryStorage}, because a {@code DiskStorage} has real threads.
 */
final class ComposedService implements Service, DriverRecorder {

  private final FaultCluster cluster;
  private final MemberId id;
  private final Map<String, Sinks.Empty<Void>> waiting = new HashMap<>();
  private MemoryStorage storage = new MemoryStorage();
  private SimulatedProcess process;
  private RaftDriver raft;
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
    waiting.clear();
    status = null;
    count = 0;
    RaftTransport transport =
        transports.create(
            new TransportFactory.Context(
                id,
                ClusterId.of(1),
                cluster.founders.get(id),
                (snapshot, body) -> body.doOnNext(ByteBuf::release).count(),
                TransportRecorder.noop(),
                16 << 20,
                null,
                FaultCluster.ELECTION_TIMEOUT));
    raft =
        RaftDriver.builder(id, storage)
            .bootstrap(cluster.founders)
            .tickInterval(FaultCluster.TICK)
            .config(settings -> settings.electionJitter(process.random()::nextInt))
            .snapshotCatchUpEntries(CATCH_UP_ENTRIES)
            .scheduler(process.scheduler(Pool.RAFT))
            .recorder(this)
            .build();
    Scheduler saver = process.scheduler(Pool.LOG);
    Scheduler applier = process.scheduler(Pool.APPLY);
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport).send(raft.messages()),
            raft.saveWith(ready -> storage.save(ready).subscribeOn(saver)),
            raft.applyWith(
                work ->
                    Mono.fromCallable(() -> apply(work))
                        .subscribeOn(applier)
                        // A further task starts only when the time of the commands has passed.
                        .publishOn(applier)));
    return Flux.concatDelayError(transport.start().then(stages), raft.stop(), transport.stop())
        .then();
  }

  private long apply(Committed work) throws IOException {
    if (work.snapshot().isPresent()) {
      count = Long.parseLong(work.snapshot().get().read().toStringUtf8().strip());
    }
    for (Entry command : work.commands()) {
      process.spend(cluster.commandNanos);
      count++;
      Sinks.Empty<Void> result = waiting.remove(command.getData().toStringUtf8());
      if (result != null) {
        result.tryEmitEmpty();
      }
    }
    applied = work.checkpoint();
    return count;
  }

  @Override
  public Mono<Void> found() {
    return Mono.empty();
  }

  @Override
  public Mono<Void> write(String command) {
    Sinks.Empty<Void> result = Sinks.empty();
    waiting.put(command, result);
    return raft.propose(ByteString.copyFromUtf8(command))
        .retryWhen(whileDropped())
        .then(result.asMono());
  }

  private Retry whileDropped() {
    return Retry.fixedDelay(Long.MAX_VALUE, FaultCluster.TICK)
        .scheduler(process.scheduler(Pool.TIMER))
        .filter(RequestDroppedException.class::isInstance);
  }

  @Override
  public Mono<Long> read() {
    return raft.readIndex().map(index -> count);
  }

  @Override
  public Mono<Void> snapshot() {
    return storage.createSnapshot(applied, ByteString.copyFromUtf8(cluster.snapshotOf(count)));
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
