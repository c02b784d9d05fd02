// Copyright 2026 The Raftwire Authors
// SPDX-License-Identifier: Apache-2.0
package io.raftwire.examples.shards;

import io.raftwire.ClusterId;
import io.raftwire.MemberId;
import io.raftwire.PeerUrls;
import io.raftwire.http.RaftHttpTransport;
import io.raftwire.raft.client.Codec;
import io.raftwire.raft.client.RequestException;
import io.raftwire.raft.node.RaftHost;
import io.raftwire.raft.node.RaftNode;
import io.raftwire.raft.node.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.retry.Retry;

/**
 * A process of {@link HostFaultsTest}: a host that appends unique values to all of its groups. It
 * prints one {@link Report} per line. The first byte on its standard input stops the writes, and
 * the second one makes it print its ledgers. It exits at the end of that input.
 */
final class LedgerHost {

  static final int GROUPS = 36;

  /** The first word of a line. The group and the listed words follow. */
  enum Report {
    /** The value, and its position in the ledger. */
    ACKNOWLEDGED,
    /** The value, which must never be applied. */
    FAILED,
    /** The value, which may be applied once. */
    INDETERMINATE,
    /** The group's last write has finished. */
    STOPPED,
    /** All values, from a linearizable read. */
    LEDGER
  }

  private static final Retry PATIENTLY =
      Retry.fixedDelay(Long.MAX_VALUE, Duration.ofMillis(100))
          .filter(RequestException.class::isInstance);

  private final String name;
  private final Random random;
  private final AtomicLong writes = new AtomicLong();
  private final AtomicBoolean writing = new AtomicBoolean(true);

  private LedgerHost(String name, long seed) {
    this.name = name;
    this.random = new Random(seed);
  }

  /**
   * The arguments: host id, listen URL, advertised URL, initial hosts, a unique name, a seed, and
   * whether this start founds the cluster and creates the groups.
   */
  public static void main(String[] args) throws IOException {
    RaftHost<String, Long, Ledger> host =
        RaftHost.builder(
                MemberId.of(Long.parseLong(args[0])),
                group -> new Ledger(),
                Codec.STRING,
                Codec.LONG)
            .directory(Path.of("host-" + args[0]))
            .urls(PeerUrls.of(args[2]))
            .initialMembers(args[3])
            .transport(
                RaftHttpTransport.multiplexFactory(
                    ClusterId.of(1), http -> http.listenUrls(PeerUrls.of(args[1]))))
            // Requests time out during a fault, and a host that returns needs snapshots.
            .requestTimeout(Duration.ofSeconds(2))
            .snapshotCount(30)
            .snapshotCatchUpEntries(5)
            .build();
    LedgerHost process = new LedgerHost(args[4], Long.parseLong(args[5]));
    host.onTermination().subscribe(null, LedgerHost::exit);
    host.start().block();
    if (Boolean.parseBoolean(args[6])) {
      host.found()
          .thenMany(Flux.range(0, GROUPS).flatMap(host::createGroup))
          .retryWhen(PATIENTLY)
          .blockLast();
    }
    Flux.range(0, GROUPS)
        .flatMap(
            group ->
                Mono.defer(() -> Mono.justOrEmpty(host.replica(group)))
                    .repeatWhenEmpty(attempts -> attempts.delayElements(Duration.ofMillis(100)))
                    .flatMap(node -> process.write(group, node)))
        .subscribe(null, LedgerHost::exit);

    if (System.in.read() >= 0) {
      process.writing.set(false);
    }
    while (System.in.read() >= 0) {
      host.replicas().forEach(LedgerHost::printLedger);
    }
    System.exit(0);
  }

  private Mono<Void> write(long group, RaftNode<String, Long, Ledger> node) {
    return Mono.defer(() -> Mono.delay(Duration.ofMillis(random.nextInt(500))))
        .then(Mono.defer(() -> writeOnce(group, node)))
        .repeat(writing::get)
        .then(Mono.fromRunnable(() -> print(Report.STOPPED, group, "")));
  }

  private Mono<Void> writeOnce(long group, RaftNode<String, Long, Ledger> node) {
    String value = name + "-" + writes.incrementAndGet();
    return node.propose(value)
        .retry(random.nextInt(2))
        .doOnNext(position -> print(Report.ACKNOWLEDGED, group, value + " " + position))
        .doOnError(
            RequestException.class,
            e -> print(e.isIndeterminate() ? Report.INDETERMINATE : Report.FAILED, group, value))
        .onErrorComplete(RequestException.class)
        .then();
  }

  private static void printLedger(long group, RaftNode<String, Long, Ledger> node) {
    node.read(ledger -> String.join(" ", ledger.values))
        .retryWhen(PATIENTLY)
        .subscribe(values -> print(Report.LEDGER, group, values), LedgerHost::exit);
  }

  // A short line is one write to the pipe, so a kill does not truncate it.
  private static void print(Report report, long group, String words) {
    System.out.print(report + " " + group + " " + words + "\n");
  }

  private static void exit(Throwable cause) {
    cause.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  /** A list of values. The result of a command is the position of its value. */
  private static final class Ledger implements StateMachine<String, Long> {

    private final List<String> values = new ArrayList<>();

    @Override
    public Long apply(String value, Context context) {
      values.add(value);
      return values.size() - 1L;
    }

    @Override
    public SnapshotWriter snapshot() {
      List<String> captured = List.copyOf(values);
      return file -> Files.write(file, captured);
    }

    @Override
    public void restore(Path file) throws IOException {
      values.clear();
      values.addAll(Files.readAllLines(file));
    }
  }
}
