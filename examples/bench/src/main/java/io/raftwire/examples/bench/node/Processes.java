// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.bench.node;

import io.raftwire.examples.bench.node.Cluster.Operation;
import io.raftwire.examples.bench.node.Workspace.Jvm;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The process of one library's three members, and the one that proposes, which may be the same. */
final class Processes {

  /** Lets the slower follower catch up, at its own contender's expense. */
  private static final long SETTLE_MILLIS = 100;

  private final Jvm members;
  private final Jvm proposer;
  private long acknowledged;

  Processes(Jvm members, Jvm proposer) {
    this.members = members;
    this.proposer = proposer;
  }

  Library library() {
    return members.library();
  }

  /** Returns the number of commands that have succeeded so far. */
  long acknowledged() {
    return acknowledged;
  }

  Measurement load(Operation operation, int inFlight, long millis)
      throws IOException, InterruptedException {
    return measure(proposer, operation.toString(), inFlight, millis);
  }

  /** Proposes one command at a time in the members' own process. */
  Measurement local(long millis) throws IOException, InterruptedException {
    return measure(members, "commands", 1, millis);
  }

  /** Sends one PING at a time from Raftwire's client. */
  Measurement ping(long millis) throws IOException, InterruptedException {
    return measure(proposer, "ping", 1, millis);
  }

  private Measurement measure(Jvm jvm, String request, int inFlight, long millis)
      throws IOException, InterruptedException {
    long cpuBefore = cpuNanos();
    jvm.send(request + " " + inFlight + " " + millis);
    long[] response = jvm.receive().stream().mapToLong(Long::parseLong).toArray();
    Thread.sleep(SETTLE_MILLIS);
    long count = response[0];
    acknowledged += request.equals("commands") ? count : 0;
    return new Measurement(
        count * 1e9 / response[1],
        response[2] / 1e6,
        response[3] / 1e6,
        (cpuNanos() - cpuBefore) / 1e3 / count);
  }

  /** Returns the milliseconds that the JIT compilers of the members and any client have used. */
  long compilationMillis() throws IOException {
    long millis = 0;
    for (Jvm jvm : Stream.of(members, proposer).distinct().toList()) {
      jvm.send("jit");
      millis += Long.parseLong(jvm.receive().get(0));
    }
    return millis;
  }

  private long cpuNanos() {
    return Stream.of(members, proposer).distinct().mapToLong(Jvm::cpuNanos).sum();
  }

  /** Waits up to a minute until each member has applied as many commands as were acknowledged. */
  void checkApplied() throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      members.send("applied");
      List<Long> applied = members.receive().stream().map(Long::valueOf).toList();
      if (applied.equals(Collections.nCopies(3, acknowledged))) {
        System.err.printf(
            "%s: each member has applied the %d acknowledged commands%n", library(), acknowledged);
        return;
      }
      if (System.nanoTime() - start > TimeUnit.MINUTES.toNanos(1)) {
        throw new IOException(
            library() + ": applied " + applied + " commands (expected: " + acknowledged + " each)");
      }
      Thread.sleep(SETTLE_MILLIS);
    }
  }

  /** One contender's result in one round. The CPU time is that of the members and any client. */
  record Measurement(double rate, double p50Millis, double p99Millis, double cpuMicros) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "%,9.0f/s, p50 %,.2f ms, p99 %,.2f ms, %,.1f µs CPU",
          rate,
          p50Millis,
          p99Millis,
          cpuMicros);
    }
  }
}
