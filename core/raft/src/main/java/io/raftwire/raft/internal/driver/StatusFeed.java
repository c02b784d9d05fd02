// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.raft.internal.driver;

import static java.util.Objects.requireNonNull;

import io.raftwire.raft.RaftConfig;
import io.raftwire.raft.RaftRole;
import io.raftwire.raft.RaftStatus;
import io.raftwire.raft.SoftState;
import io.raftwire.raft.driver.DriverRecorder;
import io.raftwire.raft.driver.DriverStatus;
import io.raftwire.raft.driver.DriverStatus.Condition;
import io.raftwire.raft.driver.RaftDriver;
import io.raftwire.raftpb.ConfState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Passes each tick's status to the recorder and to the subscribers, until it expires. */
public final class StatusFeed {

  private final DriverRecorder recorder;
  private final DriverThreads threads;
  private final Duration lifetime;
  private final LatestValue<DriverStatus> statuses;
  private final Disposable.Swap expiry = Disposables.swap();

  /** The algorithm's status while the storage is not open. */
  final RaftStatus unopened;

  StatusFeed(DriverSettings settings, RaftConfig config, DriverThreads threads) {
    this.recorder = settings.recorder();
    this.threads = threads;
    lifetime = settings.tickInterval().multipliedBy(2L * config.electionTicks());
    SoftState follower = new SoftState(0, RaftRole.FOLLOWER);
    unopened =
        new RaftStatus(
            config.id(),
            0,
            0,
            follower,
            0,
            0,
            0,
            ConfState.getDefaultInstance(),
            Collections.emptySortedMap());
    statuses =
        new LatestValue<>(
            threads.results,
            status -> List.of(status.condition(), status.raft().softState(), status.raft().term()));
    statuses.set(idle(unopened, Condition.NO_LEADER, 0));
  }

  /** See {@link RaftDriver#statuses}. From any thread. */
  public Flux<DriverStatus> flux() {
    return statuses.flux();
  }

  /** See {@link RaftDriver#isReady}. From any thread. */
  public boolean isReady() {
    return requireNonNull(statuses.get()).ready();
  }

  void publish(DriverStatus status) {
    statuses.set(status);
    DriverStatus stalled = idle(status.raft(), Condition.STALLED, status.backlogBytes());
    expiry.update(threads.schedule(() -> statuses.replace(status, stalled), lifetime.toNanos()));
    recorder.status(status);
  }

  /** Publishes the last status. */
  void close(RaftStatus raft, long backlogBytes) {
    DriverStatus stopped = idle(raft, Condition.STOPPED, backlogBytes);
    expiry.dispose();
    statuses.set(stopped);
    statuses.close(Mono.empty());
    recorder.status(stopped);
  }

  Duration lifetime() {
    return lifetime;
  }

  private DriverStatus idle(RaftStatus raft, Condition condition, long backlogBytes) {
    return new DriverStatus(raft, condition, lifetime, backlogBytes, Map.of(), Set.of());
  }
}
