// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.simulation.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.simulation.internal.kernel.RunSettings;
import io.raftwire.simulation.internal.kernel.SimulationLoop;
import io.raftwire.simulation.internal.network.Network;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import reactor.core.publisher.Mono;

/**
 * Members of one kind of {@link Service} on the simulated network, and the outcomes that a fault
 * may have. Without a fault, threads, disks and links are far faster than a tick, so only the
 * timers decide how long a recovery takes. All bounds are in election timeouts of virtual time.
 */
final class FaultCluster implements AutoCloseable {

  static final Duration TICK = Duration.ofMillis(100);
  static final Duration ELECTION_TIMEOUT = TICK.multipliedBy(10);
  static final Duration REQUEST_TIMEOUT = ELECTION_TIMEOUT.multipliedBy(100);

  /** The size of an ordinary command, which does not fit into one packet. */
  static final int COMMAND_BYTES = Network.MTU + 100;

  // For how many election timeouts a service that has recovered is observed. It outlasts a stall.
  private static final int OBSERVED = 7;

  /** How the links between two members fail, as seen from the first one. */
  enum Cut {
    BOTH_WAYS,
    OUTBOUND,
    INBOUND,
    LARGE_BOTH_WAYS,
    LARGE_OUTBOUND,
    LARGE_INBOUND
  }

  final SimulationLoop loop;
  final RunSettings settings;
  final Network network;
  final Map<MemberId, PeerUrls> founders = new TreeMap<>();
  final List<Member> members = new ArrayList<>();

  /** The leader before the fault. */
  Member leader;

  /** The followers before the fault, in a random order. */
  List<Member> followers;

  /** The time that each command takes to apply. */
  long commandNanos;

  /** The size of a snapshot. */
  int snapshotBytes;

  /** The number of snapshot transfers that have begun. */
  int transfers;

  private long firstTerm;
  private long commands;
  private long acknowledged;

  FaultCluster(long seed, int size, BiFunction<FaultCluster, MemberId, Service> kind) {
    loop =
        new SimulationLoop(
            seed, Boolean.getBoolean("raftwire.faults.trace") ? System.out::println : null);
    settings = new RunSettings(loop, false);
    settings.heartbeat = TICK.toNanos();
    settings.electionTimeout = ELECTION_TIMEOUT.toNanos();
    settings.stragglers = 0;
    settings.clockDrift = 0;
    settings.compression = false;
    settings.speedUp();
    // No other thread runs during a simulated task, so a long one would hide its progress.
    settings.lower("pool burst", 1);
    network = new Network(loop, settings, (process, message) -> {});
    network.faulty = false;
    network.onTransfer = () -> transfers++;
    for (int i = 1; i <= size; i++) {
      MemberId id = MemberId.of(i);
      founders.put(id, Network.urls(id, 2380));
      members.add(new Member(this, id, kind.apply(this, id)));
    }
  }

  /** Starts the members, and waits until each of them has served a write. */
  void start() {
    members.forEach(Member::start);
    run(1);
    await("the cluster is founded", 10, members.get(0).service.found());
    await("the first leader", 10, () -> members.stream().anyMatch(Member::leads));
    run(2);
    members.forEach(member -> await("the first write", 1, write(member)));
    leader = members.stream().filter(Member::leads).findFirst().orElseThrow();
    followers = loop.shuffled(members);
    followers.remove(leader);
    firstTerm = leader.service.term();
    // The fault begins at any point between two ticks.
    run(loop.random.nextDouble());
  }

  Member follower(int index) {
    return followers.get(index);
  }

  /** Returns the content of a snapshot, which is padded with spaces. */
  String snapshotOf(long count) {
    return count + " ".repeat(snapshotBytes);
  }

  static long nanos(double timeouts) {
    return (long) (timeouts * ELECTION_TIMEOUT.toNanos());
  }

  // ---- faults of links

  void cut(Member one, Member other, Cut cut) {
    Network.Link out = network.link(one.id, other.id);
    Network.Link in = network.link(other.id, one.id);
    out.blocked |= cut == Cut.BOTH_WAYS || cut == Cut.OUTBOUND;
    in.blocked |= cut == Cut.BOTH_WAYS || cut == Cut.INBOUND;
    out.losesLarge |= cut == Cut.LARGE_BOTH_WAYS || cut == Cut.LARGE_OUTBOUND;
    in.losesLarge |= cut == Cut.LARGE_BOTH_WAYS || cut == Cut.LARGE_INBOUND;
  }

  /** Cuts a member's links to all others. */
  void isolate(Member one, Cut cut) {
    members.stream().filter(other -> !other.equals(one)).forEach(other -> cut(one, other, cut));
  }

  /** Cuts all links, except for those of one member. */
  void cutAllBut(Member hub) {
    for (Member one : members) {
      for (Member other : members) {
        network.link(one.id, other.id).blocked |= !one.equals(hub) && !other.equals(hub);
      }
    }
  }

  void heal(Member one, Member other) {
    network.link(one.id, other.id).blocked = false;
    network.link(other.id, one.id).blocked = false;
  }

  void limitBandwidth(int bytesPerTimeout) {
    long bytesPerSecond = bytesPerTimeout * 1_000_000_000L / nanos(1);
    for (Member one : members) {
      members.forEach(other -> network.link(one.id, other.id).bandwidth = bytesPerSecond);
    }
  }

  // ---- requests

  Mono<Void> write(Member via) {
    return write(via, COMMAND_BYTES);
  }

  /** Returns one attempt to write a command that differs from all others. */
  Mono<Void> write(Member via, int bytes) {
    return Mono.defer(() -> via.service.write(++commands + " " + "x".repeat(bytes)))
        .doOnSuccess(none -> acknowledged++);
  }

  /** Writes commands through the first leader, one after the other. */
  void writeCommands(int count) {
    for (int i = 0; i < count; i++) {
      await("a write", 1, write(leader));
    }
  }

  /** Returns a read that fails the run if it misses a write that was acknowledged before it. */
  Mono<Long> read(Member via) {
    return Mono.defer(
        () -> {
          long min = acknowledged;
          return via.service
              .read()
              .doOnNext(
                  count -> {
                    if (count < min) {
                      loop.violation(
                          "a read through %s shows %d of %d acknowledged writes"
                              .formatted(via, count, min));
                    }
                  });
        });
  }

  /** Subscribes to a request, and ignores its outcome. */
  void attempt(Mono<?> request) {
    request.onErrorComplete().subscribe();
  }

  // ---- time and outcomes

  /** Lets time pass. */
  void run(double timeouts) {
    loop.run(nanos(timeouts));
    if (loop.failed()) {
      var violation = loop.report().violations().get(0);
      throw new AssertionError(violation.toString(), violation.cause());
    }
  }

  /** Asserts that a condition becomes true in time. */
  void await(String what, double timeouts, BooleanSupplier condition) {
    long deadline = loop.now() + nanos(timeouts);
    while (!condition.getAsBoolean()) {
      if (loop.now() >= deadline) {
        throw new AssertionError(
            "not within %s election timeouts: %s%s".formatted(timeouts, what, describe()));
      }
      run(0.01);
    }
  }

  /** Asserts that a request succeeds in time. */
  void await(String what, double timeouts, Mono<?> request) {
    CompletableFuture<?> result = request.toFuture();
    await(what, timeouts, result::isDone);
    assertThat(result).as(what).isCompleted();
  }

  /**
   * Writes and reads through every running member, twice per election timeout. Asserts that, after
   * at most some election timeouts, a majority serves each request within half an election timeout,
   * in one term.
   */
  void assertMajorityServesAfter(int timeouts) {
    assertServesAfter(timeouts, members.size() / 2 + 1);
  }

  /** Like {@link #assertMajorityServesAfter}, for a min number of members. */
  void assertServesAfter(int timeouts, int min) {
    long deadline = loop.now() + nanos(timeouts);
    do {
      assertThat(loop.now())
          .withFailMessage(
              () ->
                  "fewer than %d members serve after %d election timeouts%s"
                      .formatted(min, timeouts, describe()))
          .isLessThanOrEqualTo(deadline);
    } while (!keepsServing(min));
  }

  private boolean keepsServing(int min) {
    List<Member> serving = serve();
    List<Long> terms = members.stream().map(member -> member.service.term()).toList();
    for (int i = 1; i < 2 * OBSERVED && serving.size() >= min; i++) {
      serving.retainAll(serve());
      serving.removeIf(member -> member.service.term() != terms.get(members.indexOf(member)));
    }
    return serving.size() >= min;
  }

  private List<Member> serve() {
    List<Member> served = new ArrayList<>();
    for (Member via : members) {
      if (via.isRunning()) {
        attempt(write(via).then(read(via)).doOnNext(count -> served.add(via)));
      }
    }
    run(0.5);
    return new ArrayList<>(served);
  }

  /** Asserts that every write so far has succeeded, and that a member has applied each once. */
  void assertEachWriteAppliedOnce(Member via) {
    assertThat(acknowledged).as("acknowledged writes").isEqualTo(commands);
    CompletableFuture<Long> count = read(via).toFuture();
    await("a read", 1, count::isDone);
    assertThat(count).as("the commands that %s has applied", via).isCompletedWithValue(commands);
  }

  /** Asserts that the first leader still leads in its term. */
  void assertNoElection() {
    run(0.2);
    assertThat(leader.leads() && leader.service.term() == firstTerm)
        .as("%s still leads term %d%s", leader, firstTerm, describe())
        .isTrue();
  }

  /** Asserts that a member terminates with an error in time, and returns that error. */
  Throwable awaitFailure(Member member, double timeouts) {
    await(member + " terminates with an error", timeouts, () -> member.failure() != null);
    Throwable failure = member.failure();
    member.crash();
    return failure;
  }

  /** Asserts that no member has terminated with an error that the test did not expect. */
  void assertNoFailure() {
    members.forEach(member -> assertThat(member.failure()).as("%s", member).isNull());
  }

  private String describe() {
    StringBuilder text = new StringBuilder(" (the first leader was " + leader + ")");
    for (Member member : members) {
      text.append("\n  ").append(member);
      if (member.isRunning()) {
        text.append(member.leads() ? " leads" : " is in").append(" term " + member.service.term());
      } else {
        text.append(member.failure() == null ? " is down" : " has failed: " + member.failure());
      }
    }
    return text.toString();
  }

  @Override
  public void close() {
    members.forEach(Member::crash);
  }
}
