// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.contract;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.raft.node.AbstractRaftBuilder;
import io.raftwire.raft.node.spi.Environment.Pool;
import io.raftwire.simulation.internal.disk.Disk;
import io.raftwire.simulation.internal.disk.SimulatedFileSystem;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulatedProcess;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Three machines and a caller on the simulated network, in virtual time. */
final class Machines implements AutoCloseable {

  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);

  record Machine(MemberId id, SimulatedProcess process, Account account) {}

  final SimulationLoop loop;
  final Network network;
  final SimulatedProcess caller;
  final Scheduler timers;
  final Map<MemberId, PeerUrls> founders = new TreeMap<>();
  final List<Machine> all = new ArrayList<>();

  /** The time that each command takes to apply. */
  Duration applyTime = Duration.ZERO;

  private final List<Mono<Void>> cleanups = new ArrayList<>();

  Machines(long seed) {
    loop = new SimulationLoop(seed, null);
    RunSettings settings = new RunSettings(loop, false);
    settings.heartbeat = Duration.ofMillis(100).toNanos();
    settings.electionTimeout = Duration.ofSeconds(1).toNanos();
    settings.stragglers = 0;
    settings.clockDrift = 0;
    settings.lowLimits = 0;
    settings.speedUp();
    // No other thread runs during a simulated task, so a long one would hide its progress.
    settings.lower("pool burst", 1);
    network = new Network(loop, settings, (process, message) -> {});
    network.faulty = false;
    caller = new SimulatedProcess(loop, "the caller", settings);
    timers = caller.scheduler(Pool.TIMER);
    for (int i = 1; i <= 3; i++) {
      MemberId id = MemberId.of(i);
      SimulatedProcess process = new SimulatedProcess(loop, "member " + id, settings);
      founders.put(id, Network.urls(id, 2380));
      all.add(new Machine(id, process, new Account(() -> process.spend(applyTime.toNanos()))));
    }
  }

  /** Puts a node or a host on a machine. */
  <B extends AbstractRaftBuilder<B>> B configure(B builder, Machine machine) {
    return builder
        .directory(new SimulatedFileSystem(new Disk(loop), machine.process()).getPath("/data"))
        .initialMembers(founders)
        .requestTimeout(REQUEST_TIMEOUT)
        .maxLogBytes(256 << 10)
        .clientPort(network.clientPort(machine.id(), machine.process()))
        .environment(machine.process());
  }

  /** Adds what releases a member's resources in this JVM. */
  void onClose(Mono<Void> kill) {
    cleanups.add(kill);
  }

  void isolate(Machine one, boolean isolated) {
    for (Machine other : all) {
      if (!other.equals(one)) {
        network.link(one.id(), other.id()).blocked = isolated;
        network.link(other.id(), one.id()).blocked = isolated;
      }
    }
  }

  void pass(Duration time) {
    loop.run(time.toNanos());
    if (loop.failed()) {
      var violation = loop.report().violations().get(0);
      throw new AssertionError(violation.toString(), violation.cause());
    }
  }

  /** Lets time pass until a request has terminated. */
  <T> CompletableFuture<T> await(Mono<T> request) {
    CompletableFuture<T> result = request.toFuture();
    long deadline = loop.now() + Duration.ofMinutes(30).toNanos();
    while (!result.isDone()) {
      if (loop.now() > deadline) {
        throw new AssertionError("a request does not terminate");
      }
      pass(Duration.ofMillis(10));
    }
    return result;
  }

  @Override
  public void close() {
    all.forEach(machine -> machine.process().kill());
    cleanups.forEach(kill -> kill.onErrorComplete().subscribe());
    all.forEach(machine -> machine.process().drain());
  }
}
