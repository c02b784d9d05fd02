// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.http.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.util.concurrent.FastThreadLocalThread;
import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.http.config.RaftHttpConfig;
import io.raftwire.raft.LogStorage;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raft.storage.DiskStorage;
import io.raftwire.raftpb.ConfState;
import io.raftwire.raftpb.Entry;
import io.raftwire.raftpb.HardState;
import io.raftwire.raftpb.Snapshot;
import io.raftwire.testkit.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The thread on which a driver runs the algorithm, and so emits its messages. */
@Timeout(120)
class DriverEventLoopTest {

  private static final ClusterId CLUSTER = ClusterId.of(1);

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
  private final List<RaftDriver> drivers = new ArrayList<>();
  private final List<Mono<Void>> terminations = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stop() {
    Flux.fromIterable(drivers).flatMap(RaftDriver::stop).then(Mono.when(terminations)).block();
  }

  @Test
  void withADiskStorageItIsTheEventLoop() {
    found(disk -> disk);
    await().forever().until(() -> threads.stream().anyMatch(DriverEventLoopTest::isEventLoop));
  }

  @Test
  void withTheApplicationsStorageItIsNoEventLoop() {
    found(OwnStorage::new);
    assertThat(threads).isNotEmpty().noneMatch(DriverEventLoopTest::isEventLoop);
  }

  private static boolean isEventLoop(Thread thread) {
    return thread instanceof FastThreadLocalThread;
  }

  /** Starts two members, and waits until both are ready. */
  private void found(UnaryOperator<LogStorage> storage) {
    Map<MemberId, PeerUrls> founders =
        Map.of(
            MemberId.of(1), PeerUrls.of(Ports.freeUrl()),
            MemberId.of(2), PeerUrls.of(Ports.freeUrl()));
    founders.forEach((id, url) -> start(id, url, storage));
    drivers.getFirst().found(founders).block();
    await().forever().until(() -> drivers.stream().allMatch(RaftDriver::isReady));
  }

  private void start(MemberId id, PeerUrls url, UnaryOperator<LogStorage> storage) {
    DiskStorage disk = DiskStorage.open(directory.resolve("" + id), id, CLUSTER).block();
    RaftHttpTransport transport =
        RaftHttpTransport.create(RaftHttpConfig.builder(id, CLUSTER).listenUrls(url).build());
    RaftDriver raft = RaftDriver.builder(id, storage.apply(disk)).build();
    Mono<Void> stages =
        Mono.when(
            raft.bind(transport)
                .send(raft.messages().doOnNext(_ -> threads.add(Thread.currentThread()))),
            raft.saveWith(disk::save),
            raft.applyWith(_ -> Mono.empty()));
    CompletableFuture<Void> running =
        Flux.concatDelayError(transport.start().then(stages), transport.stop(), disk.close())
            .then()
            .toFuture();
    drivers.add(raft);
    terminations.add(Mono.fromFuture(running));
  }

  /** Implements only the methods that an application must. */
  private record OwnStorage(LogStorage log) implements LogStorage {
    @Override
    public HardState hardState() {
      return log.hardState();
    }

    @Override
    public ConfState confState() {
      return log.confState();
    }

    @Override
    public long firstIndex() {
      return log.firstIndex();
    }

    @Override
    public long lastIndex() {
      return log.lastIndex();
    }

    @Override
    public long term(long index) {
      return log.term(index);
    }

    @Override
    public List<Entry> entries(long from, long to, long maxBytes) {
      return log.entries(from, to, maxBytes);
    }

    @Override
    public Optional<Snapshot> snapshot() {
      return log.snapshot();
    }
  }
}
